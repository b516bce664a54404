package keyledger

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"unicode/utf8"
)

// A derived token has up to 2,048 bytes.
const tokenLengthMax = 4096

// As many as a workspace's tokenFrom may have.
const tokenPlacesMax = 8

// A key's token has at most 512 bytes, so keyledger denies this one as "malformed".
var malformed = strings.Repeat("x", 513)

// A TokenPlace is where clients send their token, like an entry of a workspace's tokenFrom. It has
// either Header or Query.
type TokenPlace struct {
	// Header is a header's name, in any case.
	Header string `json:"header,omitempty"`
	// Scheme comes before the token in that header, in any case. Authorization needs one.
	Scheme string `json:"scheme,omitempty"`
	// Query is a query parameter's exact name. A "+" in its value is not read as a space.
	Query string `json:"query,omitempty"`
}

func (p TokenPlace) validate() error {
	switch {
	case (p.Header == "") == (p.Query == ""):
		return errors.New("needs either Header or Query")
	case p.Header == "" && p.Scheme != "":
		return errors.New("has a Scheme without a Header")
	case strings.IndexFunc(p.Header+p.Scheme, isNotInNames) >= 0:
		return errors.New("has a Header or Scheme that HTTP doesn't allow")
	case p.Scheme == "" && strings.EqualFold(p.Header, "Authorization"):
		return errors.New("needs a Scheme for Authorization")
	case p.Scheme != "" && strings.EqualFold(p.Header, "X-Api-Key"):
		return errors.New("has a Scheme for X-Api-Key, which is read without one")
	case strings.EqualFold(p.Header, "Origin") || strings.EqualFold(p.Header, "Referer"):
		return errors.New("has a Header that is sent as the check's origin")
	}
	return nil
}

func isNotInNames(c rune) bool {
	return c <= ' ' || c > '~' || strings.ContainsRune(`"(),/:;<=>?@[\]{}`, c)
}

// tokenPlaces are the places that a guard reads besides the usual two.
type tokenPlaces struct {
	headers []TokenPlace // with canonical names
	queries []string
	// What a preflight allows. The wildcard doesn't cover Authorization, and older browsers don't
	// know it.
	allowedHeaders string
}

func newTokenPlaces(list []TokenPlace) (tokenPlaces, error) {
	places := tokenPlaces{allowedHeaders: "Authorization, Content-Type, X-Api-Key, *"}
	if len(list) > tokenPlacesMax {
		return places, fmt.Errorf("TokenFrom has more than %d places", tokenPlacesMax)
	}
	for i, place := range list {
		if err := place.validate(); err != nil {
			return places, fmt.Errorf("TokenFrom[%d] %w", i, err)
		}
		if place.Query != "" {
			places.queries = append(places.queries, place.Query)
			continue
		}
		named := strings.TrimSuffix(places.allowedHeaders, "*")
		if !strings.Contains(strings.ToLower(" "+named), strings.ToLower(" "+place.Header+",")) {
			places.allowedHeaders = named + place.Header + ", *"
		}
		place.Header = http.CanonicalHeaderKey(place.Header)
		for _, other := range places.headers {
			// Its value would always be two different tokens.
			if other.Header == place.Header && (other.Scheme == "") != (place.Scheme == "") {
				return places, fmt.Errorf("TokenFrom[%d] is read with and without a Scheme", i)
			}
		}
		places.headers = append(places.headers, place)
	}
	return places, nil
}

func (p tokenPlaces) hasBasic() bool {
	for _, place := range p.headers {
		if strings.EqualFold(place.Scheme, "Basic") {
			return true
		}
	}
	return false
}

// inHeaders returns the one token in the headers, "" if there is none, or malformed.
func (p tokenPlaces) inHeaders(header http.Header) string {
	found := withHeader("", header["X-Api-Key"], "")
	found = withHeader(found, header["Authorization"], "Bearer")
	for _, place := range p.headers {
		found = withHeader(found, header[place.Header], place.Scheme)
	}
	return found
}

func withHeader(found string, values []string, scheme string) string {
	for _, value := range values {
		if scheme == "" {
			found = withToken(found, value)
		} else if first, rest, _ := strings.Cut(value, " "); strings.EqualFold(first, scheme) {
			found = withToken(found, strings.Trim(rest, " "))
		}
	}
	return found
}

// withQuery doesn't use URL.Query, which reads "+" as a space and drops what it can't decode.
func (p tokenPlaces) withQuery(found string, address *url.URL) string {
	if len(p.queries) == 0 || address == nil {
		return found
	}
	for rest := address.RawQuery; rest != ""; {
		var pair string
		pair, rest, _ = strings.Cut(rest, "&")
		name, value, _ := strings.Cut(pair, "=")
		if name, err := url.PathUnescape(name); err != nil || !slices.Contains(p.queries, name) {
			continue
		}
		token, err := url.PathUnescape(value)
		if err != nil || !utf8.ValidString(token) {
			return malformed
		}
		found = withToken(found, token)
	}
	return found
}

// withToken returns what has been found after one more value, which may be empty.
func withToken(found, token string) string {
	switch {
	case token == "":
		return found
	case len(token) > tokenLengthMax || (found != "" && found != token):
		return malformed
	}
	return token
}
