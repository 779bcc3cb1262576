// Compares the slots of keys with those of Redis. The test starts a redis-server for each node on
// the loopback interface, and stops them.
#include <arpa/inet.h>
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <thread>
#include <vector>

#include "models/placement/registry.h"
#include "tests/models/placement/placement_world.h"

namespace shardsim {
namespace {

using namespace placement_tests;

class Loopback {
 public:
  explicit Loopback(std::uint16_t port) : socket_(socket(AF_INET, SOCK_STREAM, 0)) {
    address_.sin_family = AF_INET;
    address_.sin_port = htons(port);
    address_.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  }
  Loopback(const Loopback&) = delete;
  Loopback& operator=(const Loopback&) = delete;
  ~Loopback() { close(socket_); }
  bool accepts_connection() { return connect(socket_, generic(), sizeof address_) == 0; }
  /// Returns an unused port, or 0 on failure.
  std::uint16_t free_port() {
    socklen_t size = sizeof address_;
    if (bind(socket_, generic(), size) != 0) return 0;
    return getsockname(socket_, generic(), &size) == 0 ? ntohs(address_.sin_port) : 0;
  }

 private:
  sockaddr* generic() { return reinterpret_cast<sockaddr*>(&address_); }
  int socket_;
  sockaddr_in address_{};
};

/// An empty Redis node in cluster mode, killed when the test ends.
class RedisNode {
 public:
  explicit RedisNode(const std::filesystem::path& folder) {
    std::filesystem::create_directories(folder);
    {
      Loopback clients{0};  // both at once, so that they differ
      Loopback nodes{0};
      port_ = clients.free_port();
      bus_ = nodes.free_port();
    }
    process_ = fork();
    if (process_ != 0) return;
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    const std::string port = std::to_string(port_);
    const std::string bus = std::to_string(bus_);
    execlp("redis-server", "redis-server", "--port", port.c_str(), "--cluster-port", bus.c_str(),
           "--bind", "127.0.0.1", "--cluster-enabled", "yes", "--save", "", "--dir", folder.c_str(),
           "--logfile", "log", nullptr);
    _exit(99);
  }
  RedisNode(const RedisNode&) = delete;
  RedisNode& operator=(const RedisNode&) = delete;
  ~RedisNode() {
    if (process_ <= 0) return;
    kill(process_, SIGKILL);
    waitpid(process_, nullptr, 0);
  }
  std::uint16_t port() const { return port_; }
  /// Waits until the server listens; false if it exits first or takes over a minute.
  bool ready() {
    const auto give_up = std::chrono::steady_clock::now() + std::chrono::minutes{1};
    while (!Loopback{port_}.accepts_connection()) {
      if (waitpid(process_, nullptr, WNOHANG) != 0) process_ = 0;
      if (process_ <= 0 || std::chrono::steady_clock::now() > give_up) return false;
      std::this_thread::sleep_for(std::chrono::milliseconds{2});
    }
    return true;
  }

 private:
  std::uint16_t port_{};
  std::uint16_t bus_{};
  pid_t process_{};
};

class Redis : public testing::Test {
 protected:
  void SetUp() override {
    if (std::system("command -v redis-server >/dev/null && command -v redis-cli >/dev/null") != 0) {
      GTEST_SKIP() << "there is no redis-server; it is in Debian's package redis-server";
    }
    std::filesystem::create_directories(folder_);
  }
  void TearDown() override { std::filesystem::remove_all(folder_); }

  std::string redis_cli(const std::string& arguments, const std::string& input) const {
    std::ofstream{folder_ / "input"} << input;
    const std::string command =
        fmt::format("redis-cli {} <{} 2>&1", arguments, (folder_ / "input").string());
    std::string output;
    std::FILE* pipe = popen(command.c_str(), "r");
    if (pipe == nullptr) return output;
    std::array<char, 4096> block{};
    while (const std::size_t n = std::fread(block.data(), 1, block.size(), pipe)) {
      output.append(block.data(), n);
    }
    pclose(pipe);
    return output;
  }

  std::filesystem::path folder_{std::filesystem::temp_directory_path() /
                                fmt::format("shardsim_redis_{}", getpid())};
};

std::vector<std::string> names_for_redis() {
  std::vector<std::string> names{"{", "}", "{}", "{}a", "a{}{b}", "}{a}", "a{{b}}", "{a"};
  for (int i = 0; i < 500; ++i) names.push_back(fmt::format("{{tenant{}}}:item:{}", i % 50, i));
  for (int i = 0; i < 500; ++i) names.push_back(fmt::format("user:{}:profile", i * i));
  for (int i = 1; i < 256; ++i) names.push_back(std::string(3, static_cast<char>(i)));
  return names;
}

TEST_F(Redis, MapsKeysToSameSlotsAndNodesAsSlotsStrategy) {
  constexpr std::uint32_t kNodes = 5;
  std::vector<std::unique_ptr<RedisNode>> nodes;
  std::string addresses;
  for (std::uint32_t i = 0; i < kNodes; ++i) {
    nodes.push_back(std::make_unique<RedisNode>(folder_ / std::to_string(i)));
    addresses += fmt::format(" 127.0.0.1:{}", nodes.back()->port());
  }
  for (const auto& node : nodes) ASSERT_TRUE(node->ready());

  // Reads what redis-cli plans to do; answering "no" aborts before any change.
  const std::string plan = redis_cli("--cluster create" + addresses, "no\n");
  std::vector<NodeId> owners;  // owner of each slot
  std::istringstream lines{plan};
  for (std::string line; std::getline(lines, line);) {
    std::uint32_t master = 0;
    std::uint32_t first = 0;
    std::uint32_t last = 0;
    const char* from = std::strstr(line.c_str(), "Master[");  // may follow color codes
    if (from == nullptr ||
        std::sscanf(from, "Master[%u] -> Slots %u - %u", &master, &first, &last) != 3) {
      continue;
    }
    ASSERT_EQ(owners.size(), first) << plan;
    owners.resize(last + std::size_t{1}, NodeId{master});
  }
  ASSERT_EQ(owners.size(), 16384u) << plan;

  const std::vector<std::string> names = names_for_redis();
  std::string commands;
  for (const std::string& name : names) {
    commands += "CLUSTER KEYSLOT \"";
    for (const char c : name) commands += fmt::format("\\x{:02x}", static_cast<unsigned char>(c));
    commands += "\"\n";
  }
  std::istringstream slots{redis_cli(fmt::format("-p {}", nodes[0]->port()), commands)};

  const auto built = strategy("slots")->build(cluster_of(kNodes));
  for (const std::string& name : names) {
    std::uint32_t slot = 0;
    ASSERT_TRUE(slots >> slot) << name;
    const Located located =
        built->locate({.hash = placement::slots.hash_of_name(name), .position = 0});
    ASSERT_EQ(located.partition, PartitionId{slot}) << name;
    ASSERT_EQ(located.replicas[0], owners[slot]) << name;
  }
}

}  // namespace
}  // namespace shardsim
