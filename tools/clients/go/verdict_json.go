package keyledger

import (
	"encoding/json"
	"errors"
	"net/http"
)

// With encoding/json alone, reading a verdict would be most of the cost of a check. So the usual
// members are read here. Any other member, and any unusual text, is left to encoding/json.

func decodeVerdict(body []byte) (*Verdict, error) {
	var quick Verdict
	r := jsonReader{rest: string(body)}
	if r.verdict(&quick); !r.failed && r.rest == "" {
		return &quick, nil
	}
	var verdict Verdict
	err := json.Unmarshal(body, &verdict)
	return &verdict, err
}

// decodeLine reads one line of the response to a batch, which has the given header.
func decodeLine(line string, header http.Header) (index int, result outcome, err error) {
	var verdict Verdict
	r := jsonReader{rest: line}
	r.expect(`{"index":`)
	number := r.int()
	r.expect(`,"status":200`)
	if r.take(`,"headers":`) { // such as X-Ledger-Seq after a commit; a verdict needs none
		r.object(func(string) { r.string() })
	}
	r.expect(`,"body":`)
	r.verdict(&verdict)
	if r.rest == "}\n" && int64(int(number)) == number {
		return int(number), outcome{verdict: &verdict}, nil
	}
	return decodeAnyLine(line, header)
}

func decodeAnyLine(line string, header http.Header) (index int, result outcome, err error) {
	var parsed struct {
		Index   *int
		Status  int
		Headers map[string]string
		Body    json.RawMessage
	}
	if err := json.Unmarshal([]byte(line), &parsed); err != nil {
		return 0, outcome{}, err
	}
	if parsed.Index == nil || parsed.Status < 200 || parsed.Status > 599 {
		return 0, outcome{}, errors.New("a result lacks its index or its status")
	}
	own := http.Header{"Date": header["Date"]}
	for name, value := range parsed.Headers {
		own.Set(name, value)
	}
	return *parsed.Index, outcomeOf(parsed.Status, own, parsed.Body), nil
}

func (r *jsonReader) verdict(v *Verdict) {
	r.object(func(name string) {
		switch name {
		case "valid":
			v.Valid = r.bool()
		case "code":
			v.Code = r.string()
		case "keyId":
			r.nullableString(&v.KeyID)
		case "workspace":
			v.Workspace = r.string()
		case "environment":
			v.Environment = r.string()
		case "owner":
			r.nullableString(&v.Owner)
		case "name":
			r.nullableString(&v.Name)
		case "exceeded":
			v.Exceeded = r.string()
		case "receipt":
			v.Receipt = r.string()
		case "scopes":
			v.Scopes = r.strings()
		case "metadata":
			r.metadata(&v.Metadata, v)
		case "expiresAt":
			if present(r, &v.ExpiresAt) {
				r.time(v.ExpiresAt)
			}
		case "rateLimit":
			if present(r, &v.RateLimit) {
				r.rateLimit(v.RateLimit)
			}
		case "quota":
			if present(r, &v.Quota) {
				r.quota(v.Quota)
			}
		case "account":
			if present(r, &v.Account) {
				r.account(v.Account)
			}
		case "customer":
			if present(r, &v.Customer) {
				r.customer(v.Customer)
			}
		case "meters":
			readMap(r, &v.Meters, r.int)
		case "namedLimits":
			readMap(r, &v.NamedLimits, r.namedLimit)
		case "answer":
			if present(r, &v.Answer) {
				r.answer(v.Answer)
			}
		default:
			r.delegate(v)
		}
	})
}

func readMap[Value any](r *jsonReader, values *map[string]Value, read func() Value) {
	if *values == nil {
		*values = map[string]Value{}
	}
	r.object(func(name string) { (*values)[name] = read() })
}

func (r *jsonReader) namedLimit() (v NamedLimitState) {
	r.object(func(name string) {
		switch name {
		case "limit":
			v.Limit = r.int()
		case "remaining":
			v.Remaining = r.int()
		case "overageUsed":
			v.OverageUsed = r.int()
		case "resetsAt":
			if present(r, &v.ResetsAt) {
				r.time(v.ResetsAt)
			}
		default:
			r.delegate(&v)
		}
	})
	return v
}

func (r *jsonReader) metadata(metadata *map[string]any, parent any) {
	if r.take("null") {
		*metadata = nil
	} else {
		r.delegate(parent)
	}
}

func (r *jsonReader) rateLimit(v *RateLimitState) {
	r.object(func(name string) {
		switch name {
		case "limit":
			v.Limit = r.int()
		case "remaining":
			v.Remaining = r.int()
		case "reset":
			v.Reset = r.int()
		default:
			r.delegate(v)
		}
	})
}

func (r *jsonReader) quota(v *QuotaState) {
	r.object(func(name string) {
		switch name {
		case "limit":
			v.Limit = r.int()
		case "window":
			r.nullableString(&v.Window)
		case "timeZone":
			r.nullableString(&v.TimeZone)
		case "remaining":
			v.Remaining = r.int()
		case "resetsAt":
			if present(r, &v.ResetsAt) {
				r.time(v.ResetsAt)
			}
		case "credits":
			v.Credits = r.int()
		case "overdraft":
			v.Overdraft = r.int()
		case "overageUsed":
			v.OverageUsed = r.int()
		case "lease":
			v.Lease = r.bool()
		default:
			r.delegate(v)
		}
	})
}

func (r *jsonReader) account(v *AccountLimits) {
	r.object(func(name string) {
		switch name {
		case "id":
			v.ID = r.string()
		case "rateLimit":
			if present(r, &v.RateLimit) {
				r.rateLimit(v.RateLimit)
			}
		case "quota":
			if present(r, &v.Quota) {
				r.quota(v.Quota)
			}
		default:
			r.delegate(v)
		}
	})
}

func (r *jsonReader) customer(v *CheckedCustomer) {
	r.object(func(name string) {
		switch name {
		case "owner":
			r.nullableString(&v.Owner)
		case "plan":
			r.nullableString(&v.Plan)
		case "metadata":
			r.metadata(&v.Metadata, v)
		default:
			r.delegate(v)
		}
	})
}

func (r *jsonReader) answer(v *VerifyAnswer) {
	r.object(func(name string) {
		switch name {
		case "status":
			v.Status = r.int()
		case "headers":
			if v.Headers == nil {
				v.Headers = map[string]string{}
			}
			r.object(func(name string) { v.Headers[name] = r.string() })
		case "body":
			v.Body = r.string()
		default:
			r.delegate(v)
		}
	})
}
