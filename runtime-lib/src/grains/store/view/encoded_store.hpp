#pragma once
// Exposed fields are stored as text, so they depend on the character encoding of the database.

namespace janus::detail {

/// A store implements this interface if its database may have another encoding than UTF-8.
class EncodedStore {
public:
    /// Throws StoreError unless the database stores UTF-8 unchanged. Any thread may call it.
    virtual void require_utf8() const = 0;

protected:
    ~EncodedStore() = default;
};

} // namespace janus::detail
