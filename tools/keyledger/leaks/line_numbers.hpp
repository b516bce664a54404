#pragma once
// Messages about leaks name lines by number, because their text may be secret.

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

// Names the first few: "line 3", "lines 3, 5 and 12 more".
class LineNumbers {
public:
    void add(std::uint64_t number) {
        if (number == last_) return;
        last_ = number;
        if (count_++ < named_max) named_.push_back(number);
    }
    std::uint64_t count() const { return count_; }
    std::string text() const {
        std::string text = count_ == 1 ? "line " : "lines ";
        for (std::size_t i = 0; i < named_.size(); ++i)
            text += (i == 0 ? "" : ", ") + std::to_string(named_[i]);
        if (count_ > named_max) text += " and " + std::to_string(count_ - named_max) + " more";
        return text;
    }

private:
    static constexpr std::size_t named_max = 20;

    std::vector<std::uint64_t> named_;
    std::uint64_t count_ = 0, last_ = 0;
};

}}  // namespace keyledger::tools
