#include <janus/options.hpp>
