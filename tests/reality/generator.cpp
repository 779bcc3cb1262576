// Sends requests to a database on this machine and measures how long they take.
//
//   generator PROTOCOL OPERATION RECORDS PORTS RATE SECONDS CONNECTIONS SEED
//
// Requests are meant to start at random times (a Poisson process), whatever became of those before
// them, and a latency runs from that time on. With the rate 0, each connection sends its next
// request when it has its answer. PORTS are those of the shards, with commas between them. It
// prints "connected", "measuring" after half a second for warming up, "measured" at the end of
// SECONDS, and then a line of JSON.
#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <deque>
#include <random>
#include <sstream>
#include <string>
#include <vector>

namespace {

constexpr std::uint32_t kGroups = 3000;  // record groups of ten records each; see tests/reality/run
constexpr std::size_t kValue = 1024;

[[noreturn]] void fail(const std::string& what) {
  std::fprintf(stderr, "generator: %s\n", what.c_str());
  std::exit(1);
}

double now() {
  using namespace std::chrono;
  return duration<double>(steady_clock::now().time_since_epoch()).count();
}

// The HTTP/2 frame types used by etcd's gRPC, and the flags that end a stream and its headers.
enum Frame : char { kData = 0, kHeaders = 1, kSettings = 4, kWindowUpdate = 8 };
constexpr char kEndStream = 1;
constexpr char kEndHeaders = 4;

/// Whether the HTTP/2 frames include the end of a response. A response without data is an error.
bool ends_stream(const std::string& frames) {
  bool data = false;
  const auto byte = [&](std::size_t at) {
    return std::size_t{static_cast<std::uint8_t>(frames[at])};
  };
  for (std::size_t at = 0; at + 9 <= frames.size();) {
    const char type = frames[at + 3];
    const bool last = type == kHeaders && (frames[at + 4] & kEndStream) != 0;
    at += 9 + (byte(at + 1) << 8 | byte(at + 2));
    data = data || type == kData;
    if (last && !data) fail("etcd answers with an error");
    if (last) return at <= frames.size();
  }
  return false;
}

/// An operation's request bytes, and the expected start and end of its response.
struct Operation {
  std::string protocol{};
  std::string name{};
  int records{};
  char begins{};
  std::string ends{};
  std::size_t size{};  ///< of the answer; 0 if only its end tells that it is whole
  int lines{};         ///< of the answer, where neither its size nor its end tells

  bool whole(const std::string& answer) const {
    if (protocol == "etcd") return ends_stream(answer);
    if (lines > 0) return std::count(answer.begin(), answer.end(), '\n') == lines;
    return size > 0 ? answer.size() >= size : answer.ends_with(ends);
  }
  /// Builds a request. `sent` is the number of requests already sent on the connection.
  std::string request(std::uint32_t group, std::uint32_t sent) const;
};

std::string redis_command(const std::vector<std::string>& words) {
  std::string text = "*" + std::to_string(words.size()) + "\r\n";
  for (const std::string& w : words) text += "$" + std::to_string(w.size()) + "\r\n" + w + "\r\n";
  return text;
}

/// A number in the byte order of PostgreSQL's protocol.
std::string big_endian(std::uint32_t number, int bytes = 4) {
  std::string text;
  for (int i = bytes; i-- > 0;) text += static_cast<char>(number >> (8 * i));
  return text;
}
std::string postgres_message(char type, const std::string& body) {
  return type + big_endian(static_cast<std::uint32_t>(body.size() + 4)) + body;
}
const std::string kZero(1, '\0');

std::string frame(Frame type, char flags, std::uint32_t stream, const std::string& body) {
  return big_endian(static_cast<std::uint32_t>(body.size()), 3) + static_cast<char>(type) + flags +
         big_endian(stream) + body;
}

/// Encodes an etcd put, or a linearizable get if the value is empty.
std::string etcd_call(std::uint32_t stream, const std::string& key, const std::string& value) {
  std::string headers;
  const auto add = [&](const std::string& name, const std::string& text) {
    headers +=
        kZero + static_cast<char>(name.size()) + name + static_cast<char>(text.size()) + text;
  };
  add(":method", "POST");
  add(":scheme", "http");
  add(":path", value.empty() ? "/etcdserverpb.KV/Range" : "/etcdserverpb.KV/Put");
  add("content-type", "application/grpc");
  static_assert(kValue == 0x08 << 7, "the length of the value stands below");
  const std::string message = "\x0a" + (static_cast<char>(key.size()) + key) +
                              (value.empty() ? "" : "\x12\x80\x08" + value);
  return frame(kHeaders, kEndHeaders, stream, headers) +
         frame(kData, kEndStream, stream,
               kZero + big_endian(static_cast<std::uint32_t>(message.size())) + message);
}

/// The HTTP/2 connection preface, with a flow-control window that never limits the server.
std::string http2_greeting() {
  return "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(kSettings, 0, 0, "") +
         frame(kWindowUpdate, 0, 0, big_endian(1u << 30));
}

std::string Operation::request(std::uint32_t group, std::uint32_t sent) const {
  static const std::string value(kValue, 'v');
  // Records of one group are on one shard, since the hash tag in braces determines the hash slot.
  const auto key = [group](int i) {
    return "{" + std::to_string(group) + "}:" + std::to_string(i);
  };
  const bool writes = name == "set";
  if (protocol == "etcd") return etcd_call(2 * sent + 1, key(0), writes ? value : "");
  if (name == "append") {
    const std::string log =
        redis_command({"XADD", std::to_string(group), "MAXLEN", "~", "100", "*", "event", value});
    std::string text;
    for (int i = 0; i < records; ++i) text += log;
    return text;
  }
  if (protocol == "redis") {
    const bool one = records == 1;
    std::vector<std::string> words{writes ? (one ? "SET" : "MSET") : (one ? "GET" : "MGET")};
    for (int i = 0; i < records; ++i) {
      words.push_back(key(i));
      if (writes) words.push_back(value);
    }
    return redis_command(words);
  }
  if (protocol == "memcached") {
    if (writes) return "set " + key(0) + " 0 0 " + std::to_string(kValue) + "\r\n" + value + "\r\n";
    std::string text = "get";
    for (int i = 0; i < records; ++i) text += " " + key(i);
    return text + "\r\n";
  }
  // Bind the group's first record to the prepared statement, execute it, and end the transaction.
  const std::string first = std::to_string(10 * group + 1);
  return postgres_message('B', kZero + "q" + kZero + big_endian(0, 2) + big_endian(1, 2) +
                                   big_endian(static_cast<std::uint32_t>(first.size())) + first +
                                   big_endian(0, 2)) +
         postgres_message('E', kZero + big_endian(0)) + postgres_message('S', "");
}

Operation operation(const std::string& protocol, const std::string& name, int records) {
  Operation o{.protocol = protocol, .name = name, .records = records};
  const std::size_t value = kValue + std::string{"$1024\r\n\r\n"}.size();
  const auto n = static_cast<std::size_t>(records);
  if (name == "append") {
    o.begins = '$';
    o.lines = 2 * records;
  } else if (protocol == "redis") {
    o.begins = name == "set" ? '+' : records == 1 ? '$' : '*';
    o.size = name == "set"  ? 5
             : records == 1 ? value
                            : 3 + std::to_string(records).size() + n * value;
  } else if (protocol == "memcached") {
    o.begins = name == "set" ? 'S' : 'V';
    o.ends = name == "set" ? "STORED\r\n" : "END\r\n";
  } else if (protocol == "postgresql") {
    o.begins = '2';
    o.ends = "Z" + big_endian(5) + "I";
  }
  return o;
}

/// The hash slot of a key in Redis Cluster: the CRC16 of its hash tag.
std::uint32_t slot_of(std::uint32_t group) {
  std::uint32_t crc = 0;
  for (const char c : std::to_string(group)) {
    crc ^= static_cast<std::uint32_t>(static_cast<unsigned char>(c)) << 8;
    for (int i = 0; i < 8; ++i) crc = (crc & 0x8000) != 0 ? (crc << 1) ^ 0x1021 : crc << 1;
    crc &= 0xffff;
  }
  return crc % 16384;
}

struct Connection {
  int socket{-1};
  std::size_t shard{};
  double meant{};
  bool busy{};
  std::uint32_t sent{};
  std::string answer{};
};

void send_all(const Connection& c, const std::string& text) {
  for (std::size_t at = 0; at < text.size();) {
    const ssize_t sent = send(c.socket, text.data() + at, text.size() - at, MSG_NOSIGNAL);
    if (sent > 0) at += static_cast<std::size_t>(sent);
    if (sent < 0 && errno != EAGAIN && errno != EINTR) fail(std::strerror(errno));
  }
}

/// Reads the available bytes. Returns whether the response is complete.
bool receive(Connection& c, const Operation& o) {
  static std::array<char, 1 << 17> buffer;
  const ssize_t got = recv(c.socket, buffer.data(), buffer.size(), MSG_DONTWAIT);
  if (got < 0 && (errno == EAGAIN || errno == EINTR)) return false;
  if (got <= 0) fail("the server has closed a connection");
  c.answer.append(buffer.data(), static_cast<std::size_t>(got));
  if (c.answer[0] != o.begins) fail("the server answers: " + c.answer.substr(0, 200));
  return o.whole(c.answer);
}

void prepare(Connection& c, const Operation& o) {
  const std::string last = std::to_string(o.records - 1);
  const std::string sql =
      (o.name == "update" ? "update records set hits = hits + 1" : "select value from records") +
      std::string{o.records == 1 ? " where id = $1::int"
                                 : " where id between $1::int and $1::int + " + last};
  const std::string user = "postgres" + kZero;
  const std::string hello =
      big_endian(196608) + "user" + kZero + user + "database" + kZero + user + kZero;
  const Operation greeting{.begins = 'R', .ends = o.ends};
  const Operation prepared{.begins = '1', .ends = o.ends};
  const Operation warmed{.begins = 'T', .ends = o.ends};
  const auto ask = [&](const std::string& text, const Operation& as) {
    c.answer.clear();
    send_all(c, text);
    while (!receive(c, as)) {
    }
    c.answer.clear();
  };
  ask(big_endian(static_cast<std::uint32_t>(hello.size() + 4)) + hello, greeting);
  // Warm up: a new server process has no page of the table mapped, and would be slow at first.
  ask(postgres_message('Q', "select sum(length(value)) from records" + kZero), warmed);
  ask(postgres_message('P', "q" + kZero + sql + kZero + big_endian(0, 2)) +
          postgres_message('S', ""),
      prepared);
}

Connection connected(int port, std::size_t shard) {
  Connection c{.socket = socket(AF_INET, SOCK_STREAM, 0), .shard = shard};
  sockaddr_in to{};
  to.sin_family = AF_INET;
  to.sin_port = htons(static_cast<std::uint16_t>(port));
  to.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  if (connect(c.socket, reinterpret_cast<const sockaddr*>(&to), sizeof to) != 0) {
    fail("port " + std::to_string(port) + ": " + std::strerror(errno));
  }
  const int on = 1;
  setsockopt(c.socket, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  return c;
}

double quantile(std::vector<float>& sorted, double q) {
  if (sorted.empty()) return 0;
  const auto rank = static_cast<std::size_t>(q * static_cast<double>(sorted.size()));
  return static_cast<double>(sorted[std::min(rank, sorted.size() - 1)]);
}

/// A request that waits for a connection.
struct Waiting {
  double meant{};
  std::uint32_t group{};
};

}  // namespace

int main(int argc, char** argv) {
  if (argc != 9) fail("PROTOCOL OPERATION RECORDS PORTS RATE SECONDS CONNECTIONS SEED");
  const Operation o = operation(argv[1], argv[2], std::atoi(argv[3]));
  std::vector<int> ports;
  std::stringstream list{argv[4]};
  for (std::string port; std::getline(list, port, ',');) ports.push_back(std::atoi(port.c_str()));
  const double rate = std::atof(argv[5]);
  const double seconds = std::atof(argv[6]);
  const auto each = static_cast<std::size_t>(std::atoi(argv[7]));
  std::mt19937_64 random{static_cast<std::uint64_t>(std::atoll(argv[8]))};

  const int events = epoll_create1(0);
  std::vector<Connection> connections;
  std::vector<std::vector<std::size_t>> idle(ports.size());
  for (std::size_t i = 0; i < each * ports.size(); ++i) {
    const std::size_t shard = i % ports.size();
    connections.push_back(connected(ports[shard], shard));
    if (o.protocol == "postgresql") prepare(connections.back(), o);
    if (o.protocol == "etcd") send_all(connections.back(), http2_greeting());
    epoll_event event{.events = EPOLLIN, .data = {.u64 = i}};
    epoll_ctl(events, EPOLL_CTL_ADD, connections.back().socket, &event);
    idle[shard].push_back(i);
  }

  std::puts("connected");
  std::fflush(stdout);
  constexpr double kWarmUp = 0.5;
  const double from = now() + kWarmUp;
  const double until = from + seconds;
  std::exponential_distribution<double> gap{rate > 0 ? rate : 1};
  std::vector<std::deque<Waiting>> waiting(ports.size());
  std::vector<float> latencies;
  std::vector<float>
      late;  // how long after its time a request was sent though a connection was idle
  latencies.reserve(1 << 22);
  late.reserve(1 << 22);
  std::uint64_t done = 0;
  std::uint64_t open = 0;
  bool measuring = false;
  bool measured = false;

  const auto send_on = [&](std::size_t i, Waiting w) {
    Connection& c = connections[i];
    c.busy = true;
    c.meant = w.meant;
    c.answer.clear();
    send_all(c, o.request(w.group, c.sent++));
  };
  const auto any_group = [&] { return static_cast<std::uint32_t>(random() % kGroups); };
  const auto group_of_shard = [&](std::size_t shard) {
    for (;;) {
      const std::uint32_t group = any_group();
      if (ports.size() == 1 || slot_of(group) * ports.size() / 16384 == shard) return group;
    }
  };
  double next = now() + gap(random);
  if (rate == 0) {
    for (std::size_t i = 0; i < connections.size(); ++i) {
      ++open;
      send_on(i, {now(), group_of_shard(connections[i].shard)});
    }
  }
  constexpr double kPatience = 3;
  for (double time = now(); time < until || (open > 0 && time < until + kPatience); time = now()) {
    if (!measuring && time >= from) {
      measuring = true;
      std::puts("measuring");
      std::fflush(stdout);
    }
    if (!measured && time >= until) {
      measured = true;
      std::puts("measured");
      std::fflush(stdout);
    }
    for (; rate > 0 && next <= time && next < until; next += gap(random)) {
      const Waiting w{next, any_group()};
      const std::size_t shard = ports.size() == 1 ? 0 : slot_of(w.group) * ports.size() / 16384;
      ++open;
      if (idle[shard].empty()) {
        waiting[shard].push_back(w);
        continue;
      }
      if (next >= from) late.push_back(static_cast<float>((time - next) * 1e6));
      const std::size_t i = idle[shard].back();
      idle[shard].pop_back();
      send_on(i, w);
    }
    std::array<epoll_event, 64> ready{};
    const int count = epoll_wait(events, ready.data(), static_cast<int>(ready.size()), 0);
    for (int e = 0; e < count; ++e) {
      const std::size_t i = ready[static_cast<std::size_t>(e)].data.u64;
      Connection& c = connections[i];
      if (!c.busy || !receive(c, o)) continue;
      const double end = now();
      c.busy = false;
      --open;
      if (end >= from && end < until) ++done;
      if (c.meant >= from && c.meant < until) {
        latencies.push_back(static_cast<float>((end - c.meant) * 1e6));
      }
      if (rate == 0) {
        if (end >= until) continue;
        ++open;
        send_on(i, {end, group_of_shard(c.shard)});
      } else if (waiting[c.shard].empty()) {
        idle[c.shard].push_back(i);
      } else {
        send_on(i, waiting[c.shard].front());
        waiting[c.shard].pop_front();
      }
    }
  }
  if (!measured) std::puts("measured");
  double sum = 0;
  for (const float l : latencies) sum += static_cast<double>(l);
  std::sort(latencies.begin(), latencies.end());
  std::sort(late.begin(), late.end());
  std::printf(
      "{\"seconds\": %.6f, \"requests\": %llu, \"unanswered\": %llu, \"mean_us\": %.2f, "
      "\"p50_us\": %.2f, \"p90_us\": %.2f, \"p99_us\": %.2f, \"late_p99_us\": %.2f}\n",
      seconds, static_cast<unsigned long long>(done), static_cast<unsigned long long>(open),
      sum / std::max<double>(1, static_cast<double>(latencies.size())), quantile(latencies, 0.5),
      quantile(latencies, 0.9), quantile(latencies, 0.99), quantile(late, 0.99));
}
