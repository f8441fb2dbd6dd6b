// Compiles Boost.JSON into this library as one translation unit.
#include <boost/json/src.hpp>
