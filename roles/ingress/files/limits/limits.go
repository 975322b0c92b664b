// GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
// SPDX-License-Identifier: GPL-3.0-or-later

// Package limits is a middleware that Traefik interprets. It limits the body of a request and the wait for a response, for each route.
//
// Traefik's own limit of a body holds back responses until they end, and its provider for the Gateway API ignores the timeouts of a route.
// The ResponseWriter must pass unwrapped: a wrapper in interpreted code can't flush.
package limits

import (
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"os"
	"strings"
	"sync/atomic"
	"time"
)

// A body without a length is stored in the pod's small /tmp. A route's higher limit does not apply to it beyond this size.
const mostStored = 32 << 20

// Route has the limits of the paths below Path. A limit of 0 is that of the gateway.
type Route struct {
	Host    string
	Path    string
	Seconds int64
	Bytes   int64
	Grpc    bool
}

// Config has the gateway's limits, where 0 is none. Traefik itself ends the wait after Longest seconds.
type Config struct {
	Seconds int64
	Bytes   int64
	Longest int64
	Routes  []Route
}

// CreateConfig is called by Traefik.
func CreateConfig() *Config { return &Config{} }

// New is called by Traefik for each router.
func New(_ context.Context, next http.Handler, config *Config, _ string) (http.Handler, error) {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { serve(config, next, w, r) }), nil
}

func serve(config *Config, next http.Handler, w http.ResponseWriter, r *http.Request) {
	route := find(config, r)
	// The header alone must not decide, or any client could pass the limits of any route.
	if route.Grpc && strings.HasPrefix(r.Header.Get("Content-Type"), "application/grpc") {
		serveCall(route.Seconds, next, w, r)
		return
	}
	if route.Seconds == 0 {
		route.Seconds = config.Seconds
	}
	if route.Bytes == 0 {
		route.Bytes = config.Bytes
	}
	if route.Bytes > 0 && r.ContentLength > route.Bytes {
		refuse(w, http.StatusRequestEntityTooLarge)
		return
	}
	if r.ContentLength > 0 {
		// Go's server closes the body when the response begins. If the proxy looked for its end only then, it would cut the response.
		r.Body = io.NopCloser(io.LimitReader(r.Body, r.ContentLength))
	}
	if route.Bytes > 0 && r.ContentLength < 0 {
		file, err := os.CreateTemp("", "body")
		if err != nil {
			refuse(w, http.StatusInternalServerError)
			return
		}
		defer file.Close()
		os.Remove(file.Name())
		if status := store(file, r, route.Bytes, config.Bytes); status != 0 {
			refuse(w, status)
			return
		}
	}
	if route.Seconds == 0 || route.Seconds == config.Longest {
		next.ServeHTTP(w, r)
		return
	}
	serveWithin(time.Duration(route.Seconds)*time.Second, next, w, r)
}

// serveCall passes on each message of a gRPC call at once. A stream may begin with a long silence, so only the route's own limit applies.
func serveCall(seconds int64, next http.Handler, w http.ResponseWriter, r *http.Request) {
	if seconds > 0 {
		ctx, cancel := context.WithTimeout(r.Context(), time.Duration(seconds)*time.Second)
		defer cancel()
		r = r.WithContext(ctx)
	}
	next.ServeHTTP(w, r)
}

// find returns the route with the longest prefix, and among those the one with the most exact host.
func find(config *Config, r *http.Request) Route {
	found := Route{}
	for _, route := range config.Routes {
		closer := len(route.Path) > len(found.Path) || (route.Path == found.Path && covers(found.Host, route.Host))
		if closer && covers(route.Host, hostOf(r)) && strings.HasPrefix(r.URL.EscapedPath()+"/", strings.TrimSuffix(route.Path, "/")+"/") {
			found = route
		}
	}
	return found
}

func covers(name, host string) bool {
	return name == host || (strings.HasPrefix(name, "*.") && strings.HasSuffix(host, name[1:]))
}

func hostOf(r *http.Request) string {
	host, _, err := net.SplitHostPort(r.Host)
	if err != nil {
		host = r.Host
	}
	return strings.TrimSuffix(strings.ToLower(host), ".")
}

// store replaces a body of unknown length by a file, so that no service sees a part of one that is too large. It returns 0, or the status of a refusal.
func store(file *os.File, r *http.Request, limit, usual int64) int {
	status := http.StatusRequestEntityTooLarge
	if usual < mostStored {
		usual = mostStored
	}
	if limit > usual {
		limit = usual
		status = http.StatusLengthRequired
	}
	size, err := io.Copy(file, io.LimitReader(r.Body, limit+1))
	if err != nil {
		return http.StatusBadRequest
	}
	if size > limit {
		return status
	}
	r.Body = io.NopCloser(io.NewSectionReader(file, 0, size))
	r.ContentLength = size
	r.TransferEncoding = nil
	return 0
}

// serveWithin limits the time from the end of the request to the beginning of the response. Traefik answers 504, and counts it for the backend.
func serveWithin(wait time.Duration, next http.Handler, w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithCancelCause(r.Context())
	defer cancel(context.Canceled)
	begun := new(atomic.Bool)
	timer := time.AfterFunc(24*time.Hour, func() {
		if !begun.Load() {
			cancel(context.DeadlineExceeded)
		}
	})
	defer timer.Stop()
	trace := &httptrace.ClientTrace{
		WroteRequest:         func(_ httptrace.WroteRequestInfo) { timer.Reset(wait) },
		GotFirstResponseByte: func() { begun.Store(true) },
	}
	r.Header.Del("Expect") // the service's "100 Continue" would count as its response
	next.ServeHTTP(w, r.WithContext(httptrace.WithClientTrace(ctx, trace)))
}

func refuse(w http.ResponseWriter, status int) {
	http.Error(w, http.StatusText(status), status)
}
