// Puts the gRPC proxy of the program that INTEGRATION_PROXY names between the tests' clients and each member.

package integration

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"sync"
	"sync/atomic"
	"time"
)

// Proxy is empty if clients connect to the members.
var Proxy = os.Getenv("INTEGRATION_PROXY")

var (
	grpcProxiesLock sync.Mutex
	// A proxy outlives the restarts of its member. go-test.ts ends it after the test.
	grpcProxies = map[string]string{}
)

// clientEndpoint returns what a client of the member at memberURL connects to.
func clientEndpoint(memberURL string) string {
	if Proxy == "" {
		return memberURL
	}
	// The URL of a socket is relative, and each subtest has its own folder.
	folder, _ := os.Getwd()
	id := folder + " " + memberURL
	grpcProxiesLock.Lock()
	defer grpcProxiesLock.Unlock()
	if grpcProxies[id] == "" {
		grpcProxies[id] = startGRPCProxy(memberURL)
	}
	return grpcProxies[id]
}

func startGRPCProxy(memberURL string) string {
	address := fmt.Sprint("127.0.0.1:", basePort+atomic.AddInt64(&localListenCount, 1))
	command := exec.Command(Proxy, "grpc-proxy", "start", "--endpoints="+memberURL, "--listen-addr="+address)
	command.Stderr = os.Stderr
	if err := command.Start(); err != nil {
		panic(err)
	}
	for start := time.Now(); time.Since(start) < listenTimeout; time.Sleep(statusPoll) {
		if conn, err := net.Dial("tcp", address); err == nil {
			conn.Close()
			// integration.ts looks for this line.
			fmt.Fprintf(os.Stderr, "started proxy at %s\n", address)
			return address
		}
	}
	panic("timed out waiting for the proxy to listen at " + address)
}
