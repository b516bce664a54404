package keyledger

import (
	"log"
	"sync"
	"time"
)

const reportInterval = time.Minute

// mistakes limits how often guards report a mistake in their settings. A Guard is a plain value,
// and some routers call Wrap for every request, so a guard is known by its settings.
type mistakes struct {
	mutex    sync.Mutex
	reported map[guardSettings]time.Time
	basic    sync.Once
}

type guardSettings struct{ workspace, environment string }

func (m *mistakes) warnOfBasic() {
	m.basic.Do(func() {
		log.Print("keyledger: TokenFrom has the scheme Basic, but a guard doesn't decode it: " +
			"use Guard.Token with Request.BasicAuth")
	})
}

// isDue says whether a guard with these options should report now, and assumes that it does.
func (m *mistakes) isDue(options VerifyOptions, now time.Time) bool {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	guard := guardSettings{options.Workspace, options.Environment}
	if last, ok := m.reported[guard]; ok && now.Sub(last) < reportInterval {
		return false
	}
	if m.reported == nil {
		m.reported = map[guardSettings]time.Time{}
	}
	for other, last := range m.reported {
		if now.Sub(last) >= reportInterval {
			delete(m.reported, other)
		}
	}
	m.reported[guard] = now
	return true
}
