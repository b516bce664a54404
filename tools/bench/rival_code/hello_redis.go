// apps/hello.go, guarded by redis_guard.lua through rueidis, which pipelines by itself.
// Arguments: PORT REDIS_PORT SCRIPT_SHA, and then those of the script. It may be redis_quota.lua.
package main

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"log"
	"net/http"
	"os"
	"strconv"

	"github.com/redis/rueidis"
)

type key struct{ id, owner, scopes, plan string }

type keyInContext struct{}

func guard(redis rueidis.Client, script string, arguments []string, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		digest := sha256.Sum256([]byte(r.Header.Get("X-Api-Key")))
		check := redis.B().Evalsha().Sha1(script).Numkeys(1).
			Key("key:" + hex.EncodeToString(digest[:])).Arg(arguments...).Build()
		verdict, err := redis.Do(r.Context(), check).ToArray()
		if err != nil {
			w.WriteHeader(http.StatusInternalServerError)
			return
		}
		text := func(index int) string {
			value, _ := verdict[index].ToString()
			return value
		}
		number := func(index int) string {
			value, _ := verdict[index].ToInt64()
			return strconv.FormatInt(value, 10)
		}
		if text(0) != "valid" {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		limit, remaining, header := number(5), number(6), w.Header()
		// In their canonical form, which Set needn't copy.
		header.Set("X-Ratelimit-Limit", limit)
		header.Set("X-Ratelimit-Remaining", remaining)
		header.Set("X-Ratelimit-Reset", number(7))
		policy, state := `"account";q=`+limit+";w=1", `"account";r=`+remaining+";t=1"
		if len(verdict) > 8 {
			policy += `, "account_quota";q=` + number(8)
			state += `, "account_quota";r=` + number(9) + ";t=" + number(10)
		}
		header.Set("Ratelimit-Policy", policy)
		header.Set("Ratelimit", state)
		found := &key{id: text(1), owner: text(2), scopes: text(3), plan: text(4)}
		next.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), keyInContext{}, found)))
	})
}

func main() {
	address := []string{"127.0.0.1:" + os.Args[2]}
	redis, err := rueidis.NewClient(rueidis.ClientOption{InitAddress: address, DisableCache: true})
	if err != nil {
		log.Fatal(err)
	}
	hello := func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "hello") }
	http.Handle("/leads", guard(redis, os.Args[3], os.Args[4:], http.HandlerFunc(hello)))
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Args[1], nil))
}
