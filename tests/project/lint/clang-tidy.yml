# Each check walks through all included headers, which costs up to a second for each batch of files.
# The list therefore names only checks for bugs that are likely in this code.
Checks:
  - -*
  - bugprone-bool-pointer-implicit-conversion
  - bugprone-copy-constructor-init
  - bugprone-dangling-handle
  - bugprone-fold-init-type
  - bugprone-inaccurate-erase
  - bugprone-infinite-loop
  - bugprone-integer-division
  - bugprone-macro-repeated-side-effects
  - bugprone-misplaced-widening-cast
  - bugprone-move-forwarding-reference
  - bugprone-redundant-branch-condition
  - bugprone-return-const-ref-from-parameter
  - bugprone-sizeof-container
  - bugprone-string-constructor
  - bugprone-string-integer-assignment
  - bugprone-string-literal-with-embedded-nul
  - bugprone-suspicious-memset-usage
  - bugprone-suspicious-missing-comma
  - bugprone-swapped-arguments
  - bugprone-throw-keyword-missing
  - bugprone-too-small-loop-variable
  - bugprone-undefined-memory-manipulation
  - bugprone-unhandled-self-assignment
  - bugprone-unused-raii
  - bugprone-unused-return-value
  - bugprone-use-after-move
  - bugprone-virtual-near-miss
  - cert-err34-c
  - clang-analyzer-core.*
  - clang-analyzer-cplusplus.*
  - clang-analyzer-deadcode.*
  - clang-analyzer-unix.*
  - misc-redundant-expression
  - performance-for-range-copy
# With its default limits, the static analyzer is too slow for CI.
ExtraArgs: [-Xclang, -analyzer-config, -Xclang, "mode=shallow,max-nodes=10000"]
