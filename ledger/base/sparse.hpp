#pragma once
// A large member that nearly always has its default value, and then takes only a pointer.

#include <memory>

namespace keyledger { inline namespace ledger {

template <class Value>
class Sparse {
public:
    Sparse() = default;
    Sparse(const Sparse& other) : value_(other ? std::make_unique<Value>(*other) : nullptr) {}
    Sparse(Sparse&&) noexcept = default;
    Sparse& operator=(const Sparse& other) {
        if (this != &other) *this = Sparse(other);
        return *this;
    }
    Sparse& operator=(Sparse&&) noexcept = default;
    ~Sparse() = default;

    // Whether it differs from the default.
    explicit operator bool() const { return value_ && *value_ != unset(); }
    const Value& operator*() const { return value_ ? *value_ : unset(); }
    const Value* operator->() const { return &**this; }
    Value& edit() {
        if (!value_) value_ = std::make_unique<Value>();
        return *value_;
    }

    friend bool operator==(const Sparse& one, const Sparse& other) { return *one == *other; }

private:
    static const Value& unset() {
        static const Value value{};
        return value;
    }

    std::unique_ptr<Value> value_;
};

}}  // namespace keyledger::ledger
