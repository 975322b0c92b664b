// Command shim is containerd's shim for runc with a single thread. A shim runs for each pod, and containerd gives each of them four threads, which take
// memory and wake each other up.
package main

import (
	"context"
	"os"
	"runtime"

	"github.com/containerd/containerd/v2/cmd/containerd-shim-runc-v2/manager"
	_ "github.com/containerd/containerd/v2/cmd/containerd-shim-runc-v2/task/plugin"
	"github.com/containerd/containerd/v2/pkg/shim"
)

func main() {
	runtime.GOMAXPROCS(1)
	os.Setenv("GOMAXPROCS", "1") // for runc
	shim.RunShim(context.Background(), manager.NewShimManager("io.containerd.runc.v2"))
}
