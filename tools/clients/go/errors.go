package keyledger

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
)

// ErrUnavailable matches, with errors.Is, a call that got no response, or 408, 502, 503, 504, 520
// to 524 or 530, after all retries. A change may have been made.
var ErrUnavailable = errors.New("keyledger: unavailable")

// Error is a failed call. Code and Rule are stable; Status is 0 if there was no response.
// A denied key is a Verdict, not an error.
type Error struct {
	Problem
	cause error
}

func (e *Error) Error() string { return fmt.Sprintf("keyledger: %s (%s)", e.Detail, e.Code) }

func (e *Error) Unwrap() error { return e.cause }

func (e *Error) Is(target error) bool {
	switch e.Status {
	// Cloudflare's 525 and 526 are missing, because they are mistakes in the set-up of TLS.
	case 0, 408, 502, 503, 504, 520, 521, 522, 523, 524, 530:
		return target == ErrUnavailable
	}
	return false
}

func responseError(status int, body []byte) error {
	problem := Problem{Code: "unexpected_response", Detail: fmt.Sprint("HTTP ", status)}
	_ = json.Unmarshal(body, &problem) // a proxy's error page isn't JSON
	problem.Status = int64(status)
	return &Error{Problem: problem}
}

// unknownEnvironmentError has the status of the verdict, so that it is not ErrUnavailable.
func unknownEnvironmentError(workspace, environment string) error {
	detail := fmt.Sprintf("the workspace %q has no environment %q", workspace, environment)
	return &Error{Problem: Problem{Status: 200, Code: "unknown_environment", Detail: detail}}
}

// unreadableError is for a successful response that makes no sense. That is never an outage.
func unreadableError(err error) error {
	return unreadableResponse{err}
}

type unreadableResponse struct{ cause error }

func (e unreadableResponse) Error() string {
	return fmt.Sprint("keyledger: unexpected response: ", e.cause)
}

func (e unreadableResponse) Unwrap() error { return e.cause }

// transportError tells an outage from what middleware must not fail open on: a cancelled request,
// a rejected certificate, or a URL with the wrong protocol.
func transportError(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	// Most of these errors have no exported type, or lose it on the way through net/http.
	for _, text := range []string{
		"tls: ", "x509: ", "malformed HTTP", "to HTTPS client", "invalid header field",
	} {
		if strings.Contains(err.Error(), text) {
			return fmt.Errorf("keyledger: %w", err)
		}
	}
	return &Error{Problem{Code: "unreachable", Detail: err.Error()}, err}
}
