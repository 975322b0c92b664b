// GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
// SPDX-License-Identifier: GPL-3.0-or-later

// A TLS server to check, and a client for blackbox_exporter.
//
//	tls serve -names 1000 -root root.pem
//	tls scrape -workers 64 -url 'http://127.0.0.1:9115/probe?module=tls&target=' < targets
//
// serve has a separate certificate for each of h0.bench.test, h1.bench.test, ... (EC P-256, from one intermediate CA). It prints a line of JSON with
// its port, answers each line on standard input with its counts since the previous line and the group of the latest key exchange, and ends when
// standard input is closed.
// scrape reads lines "address:port" and prints a line of JSON: seconds, answered (with the expiry of a certificate), and last (seconds until the last
// of these answers).
package main

import (
	"bufio"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/json"
	"encoding/pem"
	"flag"
	"fmt"
	"io"
	"log"
	"math/big"
	"net"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const patience = time.Minute

func main() {
	if len(os.Args) < 2 {
		log.Fatal("usage: tls serve|scrape")
	}
	switch os.Args[1] {
	case "serve":
		serve(os.Args[2:])
	case "scrape":
		scrape(os.Args[2:])
	default:
		log.Fatalf("%s: neither serve nor scrape", os.Args[1])
	}
}

func serve(arguments []string) {
	flags := flag.NewFlagSet("serve", flag.ExitOnError)
	names := flags.Int("names", 1000, "how many server names")
	root := flags.String("root", "", "file for the root's certificate")
	check(flags.Parse(arguments))
	leaves := issueAll(*names, *root)
	var connections, handshakes atomic.Int64
	var group atomic.Uint32
	config := &tls.Config{GetCertificate: func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
		number, _ := strconv.Atoi(strings.TrimPrefix(strings.SplitN(hello.ServerName, ".", 2)[0], "h"))
		return leaves[number%len(leaves)], nil
	}}
	config.CurvePreferences = []tls.CurveID{tls.X25519} // the same key exchange for all clients
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	check(err)
	go func() {
		for {
			connection, err := listener.Accept()
			check(err)
			connections.Add(1)
			go func() {
				defer connection.Close()
				connection.SetDeadline(time.Now().Add(patience))
				secured := tls.Server(connection, config)
				if secured.Handshake() == nil {
					handshakes.Add(1)
					group.Store(uint32(secured.ConnectionState().CurveID))
					io.Copy(io.Discard, secured)
				}
			}()
		}
	}()
	print(map[string]any{"port": listener.Addr().(*net.TCPAddr).Port})
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		print(map[string]any{"connections": connections.Swap(0), "handshakes": handshakes.Swap(0), "group": tls.CurveID(group.Load()).String()})
	}
}

// issueAll creates a root, an intermediate, and a leaf for each name. The root is written to a file and not sent to clients.
func issueAll(count int, file string) []*tls.Certificate {
	rootKey, root := issue("Bench Root", nil, nil, true)
	interKey, inter := issue("Bench Intermediate", root, rootKey, true)
	if file != "" {
		check(os.WriteFile(file, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: root.Raw}), 0o644))
	}
	leaves := make([]*tls.Certificate, count)
	for number := range leaves {
		key, leaf := issue(fmt.Sprintf("h%d.bench.test", number), inter, interKey, false)
		leaves[number] = &tls.Certificate{Certificate: [][]byte{leaf.Raw, inter.Raw}, PrivateKey: key, Leaf: leaf}
	}
	return leaves
}

func issue(name string, issuer *x509.Certificate, issuerKey *ecdsa.PrivateKey, authority bool) (*ecdsa.PrivateKey, *x509.Certificate) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	check(err)
	serial, err := rand.Int(rand.Reader, new(big.Int).Lsh(big.NewInt(1), 127))
	check(err)
	template := &x509.Certificate{
		SerialNumber: serial, Subject: pkix.Name{CommonName: name}, BasicConstraintsValid: true, IsCA: authority,
		NotBefore: time.Now().Add(-24 * time.Hour), NotAfter: time.Now().Add(80 * 24 * time.Hour), KeyUsage: x509.KeyUsageDigitalSignature,
	}
	if authority {
		template.KeyUsage = x509.KeyUsageCertSign
		template.NotAfter = time.Now().Add(3650 * 24 * time.Hour)
	} else {
		template.DNSNames = []string{name, "www." + name}
		template.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}
	}
	if issuer == nil {
		issuer, issuerKey = template, key
	}
	der, err := x509.CreateCertificate(rand.Reader, template, issuer, key.Public(), issuerKey)
	check(err)
	certificate, err := x509.ParseCertificate(der)
	check(err)
	return key, certificate
}

func scrape(arguments []string) {
	flags := flag.NewFlagSet("scrape", flag.ExitOnError)
	workers := flags.Int("workers", 64, "how many at the same time")
	url := flags.String("url", "", "what to ask, up to the address")
	check(flags.Parse(arguments))
	client := &http.Client{Timeout: patience, Transport: &http.Transport{MaxIdleConnsPerHost: *workers}}
	look := func(address string) bool {
		answer, err := client.Get(*url + address)
		if err != nil {
			return false
		}
		defer answer.Body.Close()
		content, err := io.ReadAll(answer.Body)
		return err == nil && strings.Contains(string(content), "\nprobe_ssl_earliest_cert_expiry ")
	}
	var targets []string
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		targets = append(targets, lines.Text())
	}
	var answered, last atomic.Int64
	var group sync.WaitGroup
	queue := make(chan string)
	started := time.Now()
	for range *workers {
		group.Go(func() {
			for target := range queue {
				if look(target) {
					answered.Add(1)
					last.Store(int64(time.Since(started)))
				}
			}
		})
	}
	for _, target := range targets {
		queue <- target
	}
	close(queue)
	group.Wait()
	print(map[string]any{"seconds": time.Since(started).Seconds(), "last": time.Duration(last.Load()).Seconds(), "answered": answered.Load()})
}

func print(value map[string]any) {
	line, err := json.Marshal(value)
	check(err)
	fmt.Println(string(line))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
