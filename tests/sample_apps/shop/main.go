// GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
// SPDX-License-Identifier: GPL-3.0-or-later

// A shop that knows nothing of its platform: it has no probe and no metrics, and logs only errors.
// The file /behavior of its image plants a fault, or a habit that looks like one.
package main

import (
	"database/sql"
	"fmt"
	"log"
	"net/http"
	"os"
	"strings"
	"time"

	_ "github.com/lib/pq"
)

func main() {
	behavior, version := read("/behavior"), read("/version")
	if os.Args[1] == "test" {
		test()
		return
	}
	database, err := sql.Open("postgres", os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	switch os.Args[1] {
	case "migrate":
		if _, err := database.Exec("CREATE TABLE IF NOT EXISTS orders (placed timestamptz DEFAULT now())"); err != nil {
			log.Fatal(err)
		}
	case "work":
		work(database, behavior)
	default:
		serve(database, behavior, version)
	}
}

func read(path string) string {
	content, err := os.ReadFile(path)
	if err != nil {
		log.Fatal(err)
	}
	return strings.TrimSpace(string(content))
}

func test() {
	if page("1", 2) != "shop 1 has 2 orders\n" {
		log.Fatal("the page is wrong")
	}
}

func page(version string, orders int) string {
	return fmt.Sprintf("shop %s has %d orders\n", version, orders)
}

func work(database *sql.DB, behavior string) {
	if behavior == "worker-crashes" {
		time.AfterFunc(20*time.Second, func() { log.Fatal("the queue has no consumer group") })
	}
	for range time.Tick(5 * time.Second) {
		if _, err := database.Exec("INSERT INTO orders DEFAULT VALUES"); err != nil {
			log.Print(err)
		}
	}
}

func serve(database *sql.DB, behavior, version string) {
	address := ":8000"
	switch behavior {
	case "loopback":
		address = "127.0.0.1:8000"
	case "wrong-port":
		address = ":3000"
	case "ends":
		time.AfterFunc(20*time.Second, func() { log.Fatal("the licence has expired") })
	case "slow-start":
		time.Sleep(40 * time.Second)
	}
	log.Fatal(http.ListenAndServe(address, handler(database, behavior, version)))
}

func handler(database *sql.DB, behavior, version string) http.HandlerFunc {
	fail := func(response http.ResponseWriter, cause any) {
		log.Print(cause)
		http.Error(response, "sorry", http.StatusInternalServerError)
	}
	return func(response http.ResponseWriter, request *http.Request) {
		var orders int
		switch {
		case behavior == "errors":
			fail(response, "the template is missing")
		case behavior == "hangs":
			<-request.Context().Done()
		case behavior == "needs-currency" && os.Getenv("CURRENCY") == "":
			fail(response, "CURRENCY is not set")
		case behavior == "no-start-page" && request.URL.Path == "/":
			http.NotFound(response, request)
		case behavior == "login" && request.URL.Path == "/":
			http.Redirect(response, request, "/login", http.StatusFound)
		default:
			if err := database.QueryRow("SELECT count(*) FROM orders").Scan(&orders); err != nil {
				fail(response, err)
				return
			}
			fmt.Fprint(response, page(version, orders))
		}
	}
}
