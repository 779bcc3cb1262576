#include "sim/records/operation_names.h"

#include <algorithm>
#include <string>
#include <vector>

#include "sim/config/text.h"
#include "sim/records/names.h"

namespace shardsim {

namespace {

// `ACL CAT write` and `ACL CAT read` of Redis 7.0, and the hash field commands of 7.4 and 8.0.
// Commands that are also in the verb lists below are left out.
constexpr std::string_view kRedisWrites =
    " bitfield bitop blmove blmpop blpop brpop brpoplpush bzmpop bzpopmax bzpopmin copy decrby "
    "expireat flushall flushdb geoadd georadius georadiusbymember geosearchstore getdel getex "
    "getset hdel hexpire hexpireat hgetdel hgetex hincrby hincrbyfloat hmset hpersist hpexpire "
    "hpexpireat hset hsetex hsetnx incrby incrbyfloat linsert lmove lmpop lpop lpush lpushx lrem "
    "lset ltrim migrate mset msetnx persist pexpire pexpireat pfadd pfdebug pfmerge psetex "
    "renamenx restore restore-asking rpop rpoplpush rpush rpushx sadd sdiffstore setbit setex "
    "setnx setrange sinterstore smove sort spop srem sunionstore swapdb xack xadd xautoclaim "
    "xclaim xdel xgroup xreadgroup xsetid xtrim zadd zdiffstore zincrby zinterstore zmpop zpopmax "
    "zpopmin zrangestore zrem zremrangebylex zremrangebyrank zremrangebyscore zunionstore ";
constexpr std::string_view kRedisReads =
    " bitcount bitfield_ro bitpos dump expiretime geodist geohash geopos georadius_ro "
    "georadiusbymember_ro geosearch getbit getrange hexists hget hgetall hkeys hlen hmget "
    "hrandfield hscan hstrlen hvals keys lcs lindex llen lpos lrange mget pexpiretime pfcount pttl "
    "randomkey scard sdiff sinter sintercard sismember smembers smismember sort_ro srandmember "
    "sscan strlen substr sunion ttl type xinfo xlen xpending xrange xread xrevrange zcard zcount "
    "zdiff zinter zintercard zlexcount zmscore zrandmember zrange zrangebylex zrangebyscore zrank "
    "zrevrange zrevrangebylex zrevrangebyscore zrevrank zscan zscore zunion ";

struct VerbList {
  OperationEffect effect;
  bool also_nouns;
  std::string_view words;
};
constexpr VerbList kVerbLists[] = {
    {OperationEffect::read, false,
     " get gets read select head scan lookup find fetch search list show browse exist ping "
     "multiget "},
    {OperationEffect::insert, false,
     " insert create add append write send publish place submit register ingest push "},
    {OperationEffect::update, false,
     " update put set patch upsert replace merge edit modify change delete del remove unlink "
     "cancel mark save prepend incr decr cas expire rename move accept complete finish close "
     "approve reject confirm assign capture refund mput multiput multiset "},
    {OperationEffect::read, true, " view query load range history report count check track "},
    {OperationEffect::insert, true, " post upload new "},
};

OperationEffect effect_of_first_verb(const std::vector<std::string>& words,
                                     bool accept_noun_like_verbs) {
  for (const std::string& word : words) {
    if (is_listed(word, kRedisWrites)) return OperationEffect::update;
    for (const VerbList& verbs : kVerbLists) {
      if ((accept_noun_like_verbs || !verbs.also_nouns) && is_listed(word, verbs.words))
        return verbs.effect;
    }
  }
  return OperationEffect::unknown;
}

}  // namespace

OperationEffect classify_operation_by_name(std::string_view name) {
  const std::string_view written = name.substr(0, name.find_first_of(" |"));
  if (written == "POST") return OperationEffect::insert;
  // Debezium's create, update and delete.
  if (name == "c") return OperationEffect::insert;
  if (name == "u" || name == "d") return OperationEffect::update;
  const std::string first = lower_case(written);
  if (first == "r" || is_listed(first, kRedisReads)) return OperationEffect::read;
  if (first == "w" || is_listed(first, kRedisWrites)) return OperationEffect::update;
  std::vector<std::string> words = split_into_words(name);
  for (std::string& word : words) word.erase(word.find_last_not_of("0123456789") + 1);
  if (words == std::vector<std::string>{"read", "modify", "write"}) return OperationEffect::update;
  const OperationEffect effect = effect_of_first_verb(words, false);
  return effect != OperationEffect::unknown ? effect : effect_of_first_verb(words, true);
}

bool is_standard_operation_name(std::string_view name) {
  constexpr std::string_view kOthers =
      " get gets head read scan select exist ping append del delete decr expire incr insert patch "
      "post put rename set unlink update upsert write ";
  const std::string word = lower_case(name);
  return is_listed(word, kOthers) || is_listed(word, kRedisReads) || is_listed(word, kRedisWrites);
}

std::string_view map_to_get_or_put(std::string_view name) {
  const OperationEffect effect = classify_operation_by_name(name);
  return effect == OperationEffect::unknown ? "" : effect == OperationEffect::read ? "get" : "put";
}

}  // namespace shardsim
