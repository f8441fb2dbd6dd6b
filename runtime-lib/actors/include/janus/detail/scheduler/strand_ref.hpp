#pragma once
// StrandRef is a nullable, reference-counted pointer to a strand. Any thread may use it.

#include <utility>

namespace janus::detail {

class Strand;

class StrandRef {
public:
    StrandRef() = default;
    explicit StrandRef(Strand* strand) noexcept;
    StrandRef(StrandRef const& other) noexcept : StrandRef(other.strand_) {}
    StrandRef(StrandRef&& other) noexcept : strand_(std::exchange(other.strand_, nullptr)) {}
    StrandRef& operator=(StrandRef other) noexcept
    {
        std::swap(strand_, other.strand_);
        return *this;
    }
    ~StrandRef();

    Strand* get() const noexcept { return strand_; }
    explicit operator bool() const noexcept { return strand_ != nullptr; }

private:
    Strand* strand_ = nullptr;
};

} // namespace janus::detail
