module slipway.test/shop

go 1.26.6

require github.com/lib/pq v1.10.9
