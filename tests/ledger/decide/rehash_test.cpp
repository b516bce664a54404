// Which requests replace an imported hash. Any node can send one, so the leader trusts none.

#include "ledger/values/old_hash.hpp"
#include "ledger/values/secret.hpp"
#include "tests/support/limit_commands.hpp"

#include <catch2/catch.hpp>

namespace keyledger {

TEST_CASE("an old hash is replaced once, and only by a node that has seen the token") {
    const HashRecipe recipe{.output_bytes = 64};
    const Digest proof = proof_of(recipe, "the output"), digest = digest_of_token("the token");
    const CreateKey other = key_with(2, {});
    Draft imported = made(key_with(1, {}));
    auto& created = get<KeyCreated>(imported.body);
    created.digest = stand_in_of(proof);
    created.old_hash = to_text(recipe);
    Given ledger({started_newest(), made(document("acme")), imported, made(other)});

    const KeyRehashed right{key_id(1), digest, proof};
    const KeyRehashed second{key_id(1), digest_of_token("another"), proof};
    ledger
        .when(RehashKeys{{{key_id(1), digest, created.digest},
                          {key_id(1), other.digest, proof},
                          {key_id(2), digest, proof},
                          {key_id(3), digest, proof},
                          right,
                          second}})
        .then(right);
    ledger.when(RehashKeys{{second}}).then_nothing();
}

}  // namespace keyledger
