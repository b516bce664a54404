package keyledger

import (
	"encoding/json"
	"strconv"
	"strings"
)

// encodeCheck returns the body of a check: the same bytes as encoding/json, without its reflection.
func encodeCheck(token string, check *VerifyOptions) []byte {
	out := make([]byte, 0, len(token)+len(check.Origin)+160)
	out = appendString(append(out, `{"token":`...), token)
	out = appendOptional(out, `,"workspace":`, check.Workspace)
	out = appendOptional(out, `,"environment":`, check.Environment)
	if len(check.Scopes) > 0 {
		out = append(out, `,"scopes":[`...)
		for _, scope := range check.Scopes {
			out = append(appendString(out, scope), ',')
		}
		out[len(out)-1] = ']'
	}
	if check.Resource != nil {
		out = appendString(append(out, `,"resource":{"kind":`...), check.Resource.Kind)
		out = appendString(append(out, `,"id":`...), check.Resource.ID)
		out = append(out, '}')
	}
	out = appendOptional(out, `,"ip":`, check.IP)
	out = appendOptional(out, `,"origin":`, check.Origin)
	if check.Answer {
		out = append(out, `,"answer":true`...)
	}
	if check.Cost != nil {
		out = strconv.AppendInt(append(out, `,"cost":`...), *check.Cost, 10)
	}
	if check.Durable {
		out = append(out, `,"durable":true`...)
	}
	if len(check.Meters) > 0 {
		meters, _ := json.Marshal(check.Meters) // numbers by name can always be encoded
		out = append(append(out, `,"meters":`...), meters...)
	}
	return append(out, '}')
}

func appendOptional(out []byte, before, text string) []byte {
	if text == "" {
		return out
	}
	return appendString(append(out, before...), text)
}

// The bytes that stand for themselves in a string, and that encoding/json never escapes.
var isPlain = func() (table [256]bool) {
	for c := ' '; c <= '~'; c++ {
		table[c] = !strings.ContainsRune(`"\<>&`, c)
	}
	return table
}()

func appendString(out []byte, text string) []byte {
	for i := 0; i < len(text); i++ {
		if !isPlain[text[i]] {
			escaped, _ := json.Marshal(text) // every string can be encoded
			return append(out, escaped...)
		}
	}
	return append(append(append(out, '"'), text...), '"')
}
