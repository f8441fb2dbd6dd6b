# Builds a program from twenty copies of shop.jan, and a hand-written C++ version of one copy.
cmake_minimum_required(VERSION 4.4)
project(Shops LANGUAGES CXX)
find_package(Janus CONFIG REQUIRED)

foreach(number RANGE 1 20)
  file(COPY_FILE "${PROJECT_SOURCE_DIR}/shop.jan" "${PROJECT_SOURCE_DIR}/shop_${number}.jan")
  list(APPEND modules shop_${number}.jan)
  string(APPEND imports "import shop_${number}\n")
  string(APPEND calls "    shop_${number}.open_for_a_day()\n")
endforeach()
file(WRITE main.jan "${imports}func main() do\n${calls}end\n")

add_executable(shops)
janus_add_sources(shops SOURCES main.jan ${modules})

add_library(by_hand OBJECT by_hand.cpp)
target_compile_features(by_hand PRIVATE cxx_std_20)
