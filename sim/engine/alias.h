#pragma once

// Released names that have a replacement. Using one is an error in shardsim's own build. For users
// it is silent, unless they define SHARDSIM_WARN_OLD_NAMES.

#if defined(SHARDSIM_OWN_BUILD) && !defined(SHARDSIM_ALLOW_OLD_NAMES) && \
    __has_attribute(unavailable)
#define SHARDSIM_OLD_NAME(replacement) __attribute__((unavailable("use " replacement)))
#elif defined(SHARDSIM_WARN_OLD_NAMES)
#define SHARDSIM_OLD_NAME(replacement) __attribute__((deprecated("use " replacement)))
#else
#define SHARDSIM_OLD_NAME(replacement)
#endif

/// Defines a function under its old name: SHARDSIM_ALIAS(bool up() const, is_up())
#define SHARDSIM_ALIAS(declaration, ...) \
  SHARDSIM_OLD_NAME(#__VA_ARGS__) declaration { return __VA_ARGS__; }

/// Ends the old name of a type or constant: using Home SHARDSIM_ALIAS_OF(Route);
#define SHARDSIM_ALIAS_OF(...) SHARDSIM_OLD_NAME(#__VA_ARGS__) = __VA_ARGS__
