// GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
// SPDX-License-Identifier: GPL-3.0-or-later

//go:build extension

package main

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/oauth2-proxy/oauth2-proxy/v7/pkg/apis/sessions"
	"github.com/oauth2-proxy/oauth2-proxy/v7/pkg/logger"
	"github.com/oauth2-proxy/oauth2-proxy/v7/providers"
)

const (
	mailClaim      = "email"
	confirmedClaim = "email_verified"
	// Many servers refuse requests with more than 8 KiB of headers. The other half is left to the browser.
	groupBytes = 4096
)

// guard adds the rules that oauth2-proxy has no options for.
type guard struct {
	providers.Provider
	required map[string]string
}

func readClaims(path string) (required map[string]string, err error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	err = json.Unmarshal(text, &required)
	return required, err
}

// EnrichSession decides what a new session keeps. Its token has been verified.
func (g guard) EnrichSession(_ context.Context, session *sessions.SessionState) error {
	token, err := claimsOf(session.IDToken)
	if err != nil {
		return err
	}
	// Anybody can enter another person's address, so a service must not get one that nobody confirmed.
	session.Email, _ = session.AdditionalClaims[mailClaim].(string)
	if confirmed, said := session.AdditionalClaims[confirmedClaim]; said && !strings.EqualFold(fmt.Sprint(confirmed), "true") {
		session.Email = ""
	}
	session.AdditionalClaims = map[string]any{}
	for name := range g.required {
		switch value := token[name].(type) {
		case string, bool, json.Number:
			session.AdditionalClaims[name] = fmt.Sprint(value)
		}
	}
	if kept := fitting(session.Groups, g.Data().AllowedGroups); len(kept) < len(session.Groups) {
		logger.Printf("%q is in %d groups; the service gets the %d that fit into a header", session.User, len(session.Groups), len(kept))
		session.Groups = kept
	}
	return nil
}

// Authorize is asked for each request, so a claim that becomes required also holds for the sessions that exist.
func (g guard) Authorize(ctx context.Context, session *sessions.SessionState) (bool, error) {
	for name, value := range g.required {
		if session.AdditionalClaims[name] != value {
			return false, fmt.Errorf("the token of %q lacks the required claim %s: %s", session.User, name, value)
		}
	}
	return g.Provider.Authorize(ctx, session)
}

func claimsOf(token string) (claims map[string]any, err error) {
	parts := strings.Split(token, ".")
	if len(parts) != 3 {
		return nil, errors.New("the provider sent no ID token")
	}
	text, err := base64.RawURLEncoding.DecodeString(parts[1])
	if err != nil {
		return nil, err
	}
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	err = decoder.Decode(&claims)
	return claims, err
}

// fitting returns the groups that the service names, and as many of the others as fit, in the order of the token.
func fitting(groups []string, named map[string]struct{}) []string {
	room := groupBytes
	for group := range named {
		if slices.Contains(groups, group) {
			room -= len(group) + 1
		}
	}
	return slices.DeleteFunc(slices.Clone(groups), func(group string) bool {
		if _, isNamed := named[group]; isNamed {
			return false
		}
		room -= len(group) + 1
		return room < 0
	})
}

// withoutCookies keeps the proxy's own cookies from the service. They grow with the groups and with each open tab, and only the proxy can read them.
func withoutCookies(own string, service http.Handler) http.Handler {
	return http.HandlerFunc(func(answer http.ResponseWriter, request *http.Request) {
		var kept []string
		for cookie := range strings.SplitSeq(strings.Join(request.Header.Values("Cookie"), ";"), ";") {
			cookie = strings.TrimSpace(cookie)
			if cookie != "" && !strings.HasPrefix(cookie, own+"=") && !strings.HasPrefix(cookie, own+"_") {
				kept = append(kept, cookie)
			}
		}
		request.Header.Del("Cookie")
		if len(kept) > 0 {
			request.Header.Set("Cookie", strings.Join(kept, "; "))
		}
		service.ServeHTTP(answer, request)
	})
}

var identity = regexp.MustCompile(`(?i)^x[^a-z0-9]forwarded[^a-z0-9](user|groups|email|preferred[^a-z0-9]username)$`)

// withoutAliases removes headers such as X.Forwarded.User, which PHP reads as X-Forwarded-User. Not every gateway removes them.
func withoutAliases(service http.Handler) http.Handler {
	return http.HandlerFunc(func(answer http.ResponseWriter, request *http.Request) {
		for name := range request.Header {
			if identity.MatchString(name) && strings.ContainsFunc(name, func(sign rune) bool { return sign != '-' && !unicode.IsLetter(sign) }) {
				delete(request.Header, name)
			}
		}
		service.ServeHTTP(answer, request)
	})
}
