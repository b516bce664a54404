package keyledger

import (
	"log"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
)

func TestATokenInAQueryIsDecodedStrictly(t *testing.T) {
	places, _ := newTokenPlaces([]TokenPlace{{Query: "api key"}})
	for query, want := range map[string]string{
		"api%20key=a+b%2F=;c":     "a+b/=;c",
		"api+key=a":               "",
		"%zz=b&api%20key=a":       "a",
		"api%20key=%ff":           malformed,
		"api%20key=%&api%20key=a": malformed,
		"api%20key=" + strings.Repeat("a", tokenLengthMax+1): malformed,
	} {
		expectEqual(t, places.withQuery("", &url.URL{RawQuery: query}), want)
	}
}

func TestAPreflightIsAnsweredAlthoughItsURLHasAToken(t *testing.T) {
	s := newTill()
	guard := s.guard(1, nil)
	guard.TokenFrom = []TokenPlace{
		{Query: "key"}, {Header: "x-api-key"},
		{Header: "key", Scheme: "a"}, {Header: "KEY", Scheme: "b"},
	}
	w, r := httptest.NewRecorder(), httptest.NewRequest("OPTIONS", "/?key=k", nil)
	r.Header.Set("Access-Control-Request-Method", "GET")
	guard.Wrap(answering(200)).ServeHTTP(w, r)
	expectEqual(t, w.Code, 204)
	expectEqual(t, s.paid, nil)
	allowed := w.Header().Get("Access-Control-Allow-Headers")
	expectEqual(t, allowed, "Authorization, Content-Type, X-Api-Key, key, *")
}

func TestPlacesThatCannotWorkAreRefused(t *testing.T) {
	for _, list := range [][]TokenPlace{
		{{Header: "x-api-key", Scheme: "Token"}},
		{{Header: "key"}, {Header: "KEY", Scheme: "Token"}},
		{{Header: "referer"}},
	} {
		if _, err := newTokenPlaces(list); err == nil {
			t.Error(list)
		}
	}
}

func TestTooManyPlacesAreRefused(t *testing.T) {
	guard := newTill().guard(1, nil)
	wrap := func() { guard.Wrap(answering(200)) }
	for len(guard.TokenFrom) <= tokenPlacesMax {
		expectEqual(t, panicOf(wrap), nil)
		guard.TokenFrom = append(guard.TokenFrom, TokenPlace{Query: "key"})
	}
	expectEqual[any](t, panicOf(wrap), "keyledger: TokenFrom has more than 8 places")
}

func TestATokenFunctionIsTheOnlyPlaceAndIsNotInherited(t *testing.T) {
	s, own, found := newTill(), "", []string{}
	note := func(next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			found = append(found, KeyOf(r.Context()).KeyID)
			next.ServeHTTP(w, r)
		})
	}
	guard := s.guard(1, nil)
	guard.Token = func(*http.Request) string { return own }
	handler := guard.Wrap(note(s.guard(1, nil).Wrap(note(answering(200)))))
	for _, own = range []string{"own", "", strings.Repeat("a", tokenLengthMax+1)} {
		visit(handler)
	}
	expectEqual(t, found, []string{"own", "k", "", "k", malformed, "k"})

	own = ""
	w, preflight := httptest.NewRecorder(), newVisit()
	preflight.Method = "OPTIONS"
	preflight.Header.Set("Access-Control-Request-Method", "GET")
	handler.ServeHTTP(w, preflight)
	expectEqual(t, w.Code, http.StatusNoContent)
}

func TestALaterGuardWhoseTokenFunctionPanicsIsRefunded(t *testing.T) {
	s := newTill()
	later := s.guard(1, nil)
	later.Token = func(*http.Request) string { panic("broken") }
	handler := s.guard(1, Statuses()).Wrap(later.Wrap(answering(200)))
	expectEqual[any](t, panicOf(func() { visit(handler) }), "broken")
	s.expectRefunds(t, "r1")
}

// Echo calls Wrap for each request.
func TestTheSchemeBasicGetsOneWarning(t *testing.T) {
	var logged strings.Builder
	defer log.SetOutput(log.Writer())
	log.SetOutput(&logged)
	guard := newTill().guard(1, nil)
	for i, scheme := range []string{"Api-Key", "basic", "Basic"} {
		guard.TokenFrom = []TokenPlace{{Header: "Authorization", Scheme: scheme}}
		guard.Wrap(answering(200))
		expectEqual(t, strings.Count(logged.String(), "Guard.Token"), []int{0, 1, 1}[i])
	}
}
