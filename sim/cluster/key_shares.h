#pragma once

namespace shardsim {

/// Internal: a workload that knows the popularity of the keys that it draws.
class KeyShares {
 public:
  /// The share of the requests that the last request's key gets; for the key of a flash crowd,
  /// while that lasts.
  virtual double share_of_last_key() const = 0;
  virtual bool has_flash_crowd() const = 0;
  /// In a challenge: the total share of the lasting large keys, and whether the last request has
  /// one.
  virtual double share_of_large_keys() const = 0;
  virtual bool is_last_key_large() const = 0;

 protected:
  ~KeyShares() = default;
};

}  // namespace shardsim
