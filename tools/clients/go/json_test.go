package keyledger

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"
)

// As the server writes them.
var usualVerdicts = []string{
	`{"valid":true,"meters":{"a":3},"namedLimits":{"m":{"limit":5,"remaining":-1,` +
		`"resetsAt":"2027-02-01T00:00:00.000Z","overage":"unlimited","overageUsed":2}}}`,
	`{"valid":true,"code":"valid","keyId":"key_1","workspace":"acme","environment":"live",` +
		`"owner":null,"scopes":["a:b","c"],"metadata":null,` +
		`"rateLimit":{"limit":10,"remaining":0,"reset":1798803780},"quota":null,"name":"Señal",` +
		`"expiresAt":"2027-01-01T00:00:00.000Z","receipt":"a-_","answer":{"status":200,` +
		`"headers":{"X-RateLimit-Limit":"10","RateLimit":"\"default\";r=9"},"body":""}}`,
	`{"valid":false,"code":"quota_exceeded","exceeded":"quota","quota":{"limit":5,` +
		`"window":"month","timeZone":"UTC","anchor":3,"remaining":-1,"resetsAt":null,"credits":2,` +
		`"overdraft":1,"lease":true},"account":{"id":"a","rateLimit":null,"quota":{"limit":1}},` +
		`"customer":{"owner":"ada","plan":null,"metadata":{"a":[1,"}"]}},"scopes":[]}`,
	`{"code":"x","missingScopes":["a"],"metadata":{"b\"":{}},"derived":{"id":"t"},"new":1.5,` +
		`"unknownEnvironment":true,"answer":{"headers":{},"body":"{\"a\":\"\\\u00e9\n\"}"}}`,
}

var oddVerdicts = []string{
	``, `null`, `[]`, `{}`, `{"valid":true} `, `{"valid":true}x`, `{"VALID":true}`,
	`{"v\u0061lid":true}`, `{"valid":true,"valid":false}`, `{"valid":true,"Valid":false}`,
	`{"valid":true,"valid":null}`, `{"owner":"a","owner":null}`, `{"owner":"\ud800"}`,
	`{"quota":{"limit":1},"quota":{"credits":2}}`, `{"quota":{"limit":1},"quota":null}`,
	`{"metadata":{"a":1},"metadata":{"b":2}}`, `{"metadata":{"a":1},"metadata":null}`,
	`{"scopes":["a","b"],"scopes":[null]}`, `{"quota":{"limit":9223372036854775808}}`,
	`{"quota":{"limit":-9223372036854775808}}`, `{"quota":{"limit":-0}}`,
	`{"answer":{"headers":{"a":"1"},"headers":{"b":"2"}}}`, `{"answer":{"headers":{"a":null}}}`,
}

// variants calls visit with text, and with each text that is one small edit away.
func variants(text string, visit func(string)) {
	for i := 0; i <= len(text); i++ {
		visit(text[:i])
		if i < len(text) {
			visit(text[:i] + text[i+1:])
		}
		for _, c := range []byte("\"\\,}]0-e \n\xff") {
			visit(text[:i] + string([]byte{c}) + text[i:])
		}
	}
}

func TestVerdictsAreReadAsEncodingJSONReadsThem(t *testing.T) {
	for _, sample := range append(oddVerdicts, usualVerdicts...) {
		variants(sample, func(text string) {
			var want Verdict
			wantErr := json.Unmarshal([]byte(text), &want)
			got, err := decodeVerdict([]byte(text))
			if (err == nil) != (wantErr == nil) || !reflect.DeepEqual(*got, want) {
				t.Fatalf("%q: got %+v, %v; want %+v, %v", text, got, err, want, wantErr)
			}
		})
	}
}

func TestUsualVerdictsNeedNoSecondReading(t *testing.T) {
	for _, text := range usualVerdicts {
		r := jsonReader{rest: text}
		if r.verdict(new(Verdict)); r.failed || r.rest != "" {
			t.Error(text)
		}
	}
}

const (
	plainLine     = `{"index":10,"status":200,"body":{"valid":true,"code":"a"}}` + "\n"
	committedLine = `{"index":1,"status":200,"headers":{"X-Ledger-Seq":"7","a":""},` +
		`"body":{"valid":true,"code":"a"}}` + "\n"
)

func TestLinesAreReadAsEncodingJSONReadsThem(t *testing.T) {
	compare := func(line string) {
		wantIndex, want, wantErr := decodeAnyLine(line, nil)
		index, got, err := decodeLine(line, nil)
		if (err == nil) != (wantErr == nil) || index != wantIndex || !reflect.DeepEqual(got, want) {
			t.Fatalf("%q: got %d, %+v, %v", line, index, got, err)
		}
	}
	variants(plainLine, compare)
	variants(committedLine, compare)
}

func TestUsualLinesAllocateOnlyTheirVerdict(t *testing.T) {
	for _, line := range []string{plainLine, committedLine} {
		if count := testing.AllocsPerRun(100, func() { decodeLine(line, nil) }); count > 1 {
			t.Errorf("%v allocations for %s", count, line)
		}
	}
}

// Released programs may compare these, which a field with a map or a slice would prevent.
var _ map[struct {
	a ChargeKey
	b ChargeResult
	c RefundResult
	d NewPlan
	e Plan
	f CustomerLimits
	g LimitsInForce
}]bool

// fill sets all fields, so that one which is new in the schema can't be forgotten.
func fill(value reflect.Value, text string) {
	switch value.Kind() {
	case reflect.String:
		value.SetString(text)
	case reflect.Bool:
		value.SetBool(true)
	case reflect.Pointer:
		value.Set(reflect.New(value.Type().Elem()))
		fill(value.Elem(), text)
	case reflect.Slice:
		value.Set(reflect.MakeSlice(value.Type(), 2, 2))
		fill(value.Index(0), text)
	case reflect.Map:
		value.Set(reflect.ValueOf(map[string]int64{text: 3, "emails": 0}))
	case reflect.Struct:
		for i := 0; i < value.NumField(); i++ {
			fill(value.Field(i), strings.Repeat(text, i+1))
		}
	default:
		value.SetInt(int64(len(text)))
	}
}

func TestChecksAreWrittenAsEncodingJSONWritesThem(t *testing.T) {
	texts := []string{"", "ñ\u2028"}
	for c := 0; c < 256; c++ {
		texts = append(texts, string([]byte{'a', byte(c)}))
	}
	for _, text := range texts {
		var full VerifyOptions
		fill(reflect.ValueOf(&full).Elem(), text)
		for _, check := range []VerifyOptions{full, {}, {Scopes: []string{}}} {
			want, err := json.Marshal(struct {
				Token string `json:"token"`
				VerifyOptions
			}{text, check})
			if got := encodeCheck(text, &check); err != nil || string(got) != string(want) {
				t.Fatalf("got %s; want %s, %v", got, want, err)
			}
		}
	}
}
