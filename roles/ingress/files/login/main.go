// GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
// SPDX-License-Identifier: GPL-3.0-or-later

//go:build extension

// This file takes the place of main.go in oauth2-proxy, whose other files are compiled with it (option extends of go_program).
package main

import (
	"os"
	"path/filepath"

	"github.com/oauth2-proxy/oauth2-proxy/v7/pkg/apis/options"
	"github.com/oauth2-proxy/oauth2-proxy/v7/pkg/logger"
	"github.com/oauth2-proxy/oauth2-proxy/v7/pkg/validation"
)

func main() {
	flags := options.NewLegacyFlagSet()
	config := flags.String("config", "", "path to the configuration; required-claims.json lies beside it")
	must(flags.Parse(os.Args[1:]))
	given := options.NewLegacyOptions()
	must(options.Load(*config, flags, given))
	settings, err := given.ToOptions()
	must(err)
	settings.EnsureDefaults()
	settings.Providers[0].AdditionalClaims = []string{mailClaim, confirmedClaim}
	must(validation.Validate(settings))
	required, err := readClaims(filepath.Join(filepath.Dir(*config), "required-claims.json"))
	must(err)

	proxy, err := NewOAuthProxy(settings, func(string) bool { return true }) // any mail address will do, and none
	must(err)
	proxy.provider = guard{proxy.provider, required}
	proxy.upstreamProxy = withoutAliases(withoutCookies(settings.Cookie.Name, proxy.upstreamProxy))
	must(proxy.Start())
}

func must(err error) {
	if err != nil {
		logger.Fatalf("ERROR: %v", err)
	}
}
