// Delays what servers on this machine send each other, as the network between two zones would.
//
//   relay DELAY_US FROM TO [FROM TO ...]
//
// It listens at each port FROM of the loopback interface, and passes the bytes of a connection on
// to the port TO and back, each after the delay. When one end closes, it closes the other one. An
// end that does not read holds up all connections.
#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <deque>
#include <map>
#include <string>

namespace {

using Clock = std::chrono::steady_clock;

/// A chunk of bytes in transit; an empty chunk marks the end of the connection.
struct Piece {
  Clock::time_point due{};
  int to{};
  std::string bytes{};
};

/// Binds or connects a new socket to the port. Returns -1 on failure.
int socket_at(int port, int (*use)(int, const sockaddr*, socklen_t)) {
  const int made = socket(AF_INET, SOCK_STREAM, 0);
  const int on = 1;
  setsockopt(made, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);  // accepted sockets inherit it
  sockaddr_in at{};
  at.sin_family = AF_INET;
  at.sin_port = htons(static_cast<std::uint16_t>(port));
  at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  if (use(made, reinterpret_cast<const sockaddr*>(&at), sizeof at) == 0) return made;
  close(made);
  return -1;
}

class Relay {
 public:
  explicit Relay(std::chrono::microseconds delay) : delay_(delay) {}

  bool listen_at(int from, int to) {
    const int listener = socket_at(from, &bind);
    if (listener < 0 || listen(listener, 64) != 0) return false;
    ports_[listener] = to;
    watch(listener);
    return true;
  }

  [[noreturn]] void run() {
    for (;;) {
      const std::chrono::nanoseconds left =
          pieces_.empty() ? delay_ * 1000 : pieces_.front().due - Clock::now();
      const long ns = std::max(left.count(), 0L);
      const timespec wait{.tv_sec = ns / 1'000'000'000, .tv_nsec = ns % 1'000'000'000};
      epoll_event ready{};
      if (epoll_pwait2(events_, &ready, 1, &wait, nullptr) == 1) {
        ports_.contains(ready.data.fd) ? take(ready.data.fd) : receive(ready.data.fd);
      }
      for (; !pieces_.empty() && pieces_.front().due <= Clock::now(); pieces_.pop_front()) {
        const Piece& p = pieces_.front();
        if (p.bytes.empty()) {
          close(p.to);
        } else {
          send(p.to, p.bytes.data(), p.bytes.size(), MSG_NOSIGNAL);
        }
      }
    }
  }

 private:
  void watch(int socket) const {
    epoll_event event{.events = EPOLLIN, .data = {.fd = socket}};
    epoll_ctl(events_, EPOLL_CTL_ADD, socket, &event);
  }
  void take(int listener) {
    const int near = accept(listener, nullptr, nullptr);
    const int far = socket_at(ports_[listener], &connect);
    if (far < 0) {
      close(near);
      return;
    }
    others_[near] = far;
    others_[far] = near;
    watch(near);
    watch(far);
  }
  void receive(int from) {
    const ssize_t got = recv(from, buffer_.data(), buffer_.size(), 0);
    const Clock::time_point due = Clock::now() + delay_;
    if (got > 0) {
      pieces_.push_back({due, others_[from], {buffer_.data(), static_cast<std::size_t>(got)}});
      return;
    }
    for (const int end : {from, others_[from]}) {
      epoll_ctl(events_, EPOLL_CTL_DEL, end, nullptr);
      pieces_.push_back({due, end});
    }
  }

  std::chrono::microseconds delay_;
  int events_{epoll_create1(0)};
  std::map<int, int> ports_;   ///< by listening socket: where its connections lead
  std::map<int, int> others_;  ///< by socket: the other one of its connection
  std::deque<Piece> pieces_;
  std::array<char, 1 << 16> buffer_{};
};

}  // namespace

int main(int argc, char** argv) {
  if (argc < 4 || argc % 2 != 0) {
    std::fputs("relay: DELAY_US FROM TO [FROM TO ...]\n", stderr);
    return 1;
  }
  prctl(PR_SET_TIMERSLACK, 1);
  Relay relay{std::chrono::microseconds{std::atoi(argv[1])}};
  for (int i = 2; i < argc; i += 2) {
    if (relay.listen_at(std::atoi(argv[i]), std::atoi(argv[i + 1]))) continue;
    std::perror(argv[i]);
    return 1;
  }
  relay.run();
}
