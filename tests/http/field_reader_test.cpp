#include "http/requests/field_reader.hpp"

#include <catch2/catch.hpp>

namespace keyledger {

namespace {

struct Pet {
    std::string name;
    std::uint64_t legs = 0;
    std::vector<Pet> young;
};

void read_pet(Members& members, Pet& pet) {
    members.ignore({"id"});
    pet.name = members.required("name").text(10);
    pet.legs = members.optional("legs").whole_number(0, 8).value_or(4);
    const auto read = [](const JsonField& item) { return read_object<Pet>(item, read_pet); };
    pet.young = read_items<Pet>(members.optional("young"), 1, 100, read);
}

using PetFaults = std::vector<std::pair<std::string, FieldProblem>>;

PetFaults faults_of_pet(std::string_view body) {
    const Parsed<Pet> pet = read_body<Pet>(body, read_pet);
    REQUIRE_FALSE(pet);
    PetFaults faults;
    for (const FieldFault& fault : pet.faults()) faults.emplace_back(fault.pointer, fault.problem);
    return faults;
}

}  // namespace

TEST_CASE("a body may have the members that its reader asks for or ignores") {
    const auto pet = read_body<Pet>(
        R"({"id": [], "name": "Rex", "legs": null, "young": [{"name": "Pip", "legs": 3}]})",
        read_pet);
    REQUIRE(pet);
    CHECK(pet->name == "Rex");
    CHECK(pet->legs == 4);
    CHECK(pet->young.at(0).legs == 3);
}

TEST_CASE("the unknown members of each object come before its other faults") {
    CHECK(faults_of_pet(R"({"young": [{"a/b": 1}, 7], "name": null, "wings": null})") ==
          PetFaults{{"/wings", FieldProblem::unknown_field},
                    {"/name", FieldProblem::not_a_string},
                    {"/young/0/a~1b", FieldProblem::unknown_field},
                    {"/young/0/name", FieldProblem::missing_field},
                    {"/young/1", FieldProblem::not_an_object}});
}

TEST_CASE("an unknown member is listed even if later faults have filled the list") {
    std::string body = R"({"name": "Rex", "wings": 2, "young": [0)";
    for (std::size_t i = 0; i < faults_max; ++i) body += ", 0";
    const PetFaults faults = faults_of_pet(body + "]}");
    CHECK(faults.size() == faults_max);
    CHECK(faults.front().first == "/wings");
}

}  // namespace keyledger
