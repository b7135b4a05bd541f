// Runs each member of etcd's integration tests as a process of the program that INTEGRATION_SERVER names.
// These methods replace those of tests/integration/cluster.go, which start a server inside the test.

package integration

import (
	"crypto/tls"
	"fmt"
	"net"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/testutil"
	"go.etcd.io/etcd/client/pkg/v3/transport"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3rpc"
)

const (
	listenTimeout = 30 * time.Second
	// Launch waits this long for a member to serve clients, although a test may have made that impossible.
	readyTimeout = 10 * time.Second
)

// Launch returns when the member serves clients or, if too few members run for that, when it listens.
func (m *member) Launch() error {
	// The harness has reserved the addresses. The process takes over those for clients.
	for _, listener := range m.ClientListeners {
		listener.Close()
	}
	if m.grpcListener != nil {
		m.grpcListener.Close()
	}
	// Behind its proxy the process listens on TCP, because Go's etcd has no TLS for peers on a Unix socket.
	port := basePort + atomic.AddInt64(&localListenCount, 1)
	peerAddress, statusSocket := fmt.Sprint("127.0.0.1:", port), fmt.Sprint("status:", port)

	command := exec.Command(os.Getenv("INTEGRATION_SERVER"), m.flags(peerAddress, statusSocket)...)
	// A variable, because etcd 3.5 would refuse the flag.
	command.Env = append(os.Environ(), fmt.Sprint("ETCD_SNAPSHOT_CATCHUP_ENTRIES=", m.SnapshotCatchUpEntries))
	// After a failed start, Go's etcd would verify its missing data, and report that instead of the cause.
	command.Env = append(command.Env, "ETCD_VERIFY=none")
	server, err := startServer(command, m.ServerConfig, statusSocket)
	if err != nil {
		return err
	}
	m.s = server
	// integration.ts looks for this line.
	fmt.Fprintf(os.Stderr, "started member %s as process %d\n", m.Name, server.pid())
	for _, listener := range m.PeerListeners {
		go peers.proxy(listener, server.pid(), peerAddress)
	}

	if err := server.waitListening(peerAddress); err != nil {
		return err
	}
	if 2*int(runningServers.Load()) > len(m.InitialPeerURLsMap) {
		select {
		case <-server.ready:
		case <-server.stopped:
			return server.exitError()
		case <-time.After(readyTimeout):
		}
	}
	return nil
}

// Close kills the member. SIGTERM would transfer the leadership, which the original harness does not do.
func (m *member) Close() {
	if m.grpcBridge != nil {
		m.grpcBridge.Close()
		m.grpcBridge = nil
	}
	for _, listener := range m.PeerListeners {
		listener.Close()
	}
	if m.s != nil {
		m.s.kill()
	}
	if m.grpcListener != nil && !m.useTCP {
		os.Remove(m.grpcListener.Addr().String())
	}
}

// StopForEditing stops the member and leaves all of its data in a bbolt file.
func (m *member) StopForEditing(t testutil.TB) {
	m.s.command.Process.Signal(syscall.SIGTERM)
	<-m.s.stopped
	m.Stop(t)
	if err := asBBolt(m.BackendPath()); err != nil {
		t.Fatal(err)
	}
}

// dialWhenListening holds a client's connection while the process starts. A failed dial would end the bridge.
func (b *bridge) dialWhenListening() (net.Conn, error) {
	for {
		conn, err := b.dialer.Dial()
		if err == nil {
			return conn, nil
		}
		select {
		case <-b.stopc:
			return nil, err
		case <-time.After(statusPoll):
		}
	}
}

// waitVersion waits until every member knows the version of the cluster.
func (c *cluster) waitVersion() {
	for _, m := range c.Members {
		for !m.s.hasClusterVersion() && m.s.pause() {
		}
	}
}

// checkLeaderTransition waits until m knows a leader other than oldLead. It asks once per round,
// because two status requests could see the old leader first and then no leader.
func checkLeaderTransition(m *member, oldLead uint64) uint64 {
	for {
		if lead := m.s.Lead(); lead != 0 && lead != oldLead {
			return lead
		}
		if !m.s.pause() {
			return 0
		}
	}
}

func (m *member) flags(peerAddress, statusSocket string) []string {
	clientURLs := []string{"unix://" + statusSocket}
	for _, listener := range m.ClientListeners {
		clientURLs = append(clientURLs, schemeFromTLSInfo(m.ClientTLSInfo)+"://"+listener.Addr().String())
	}
	if m.grpcListener != nil {
		clientURLs = append(clientURLs, m.clientScheme()+"://"+m.grpcListener.Addr().String())
	}
	peerScheme := "http"
	if m.PeerTLSInfo != nil {
		peerScheme = "https"
	}
	state := "existing"
	if m.NewCluster {
		state = "new"
	}
	progressInterval := m.WatchProgressNotifyInterval
	if progressInterval == 0 {
		// Some tests set this variable instead. Reading it adds jitter.
		progressInterval = v3rpc.GetProgressReportInterval().Truncate(time.Second)
	}
	// The spellings are those of 3.5, which both servers accept.
	values := map[string]any{
		"name":                        m.Name,
		"data-dir":                    m.DataDir,
		"listen-peer-urls":            peerScheme + "://" + peerAddress,
		"listen-client-urls":          strings.Join(clientURLs, ","),
		"initial-advertise-peer-urls": m.PeerURLs,
		"advertise-client-urls":       m.ClientURLs,
		"initial-cluster":             m.InitialPeerURLsMap,
		"initial-cluster-state":       state,
		"initial-cluster-token":       m.InitialClusterToken,
		"discovery":                   m.DiscoveryURL,
		"force-new-cluster":           m.ForceNewCluster,
		"strict-reconfig-check":       m.StrictReconfigCheck,
		"heartbeat-interval":          m.TickMs,
		"election-timeout":            m.ElectionTicks * int(m.TickMs),
		"quota-backend-bytes":         m.QuotaBackendBytes,
		"max-txn-ops":                 m.MaxTxnOps,
		"max-request-bytes":           m.MaxRequestBytes,
		"snapshot-count":              m.SnapshotCount,
		"auth-token":                  m.AuthToken,
		"auth-token-ttl":              m.TokenTTL,
		"bcrypt-cost":                 m.BcryptCost,
		"grpc-keepalive-min-time":     m.options.grpcKeepAliveMinTime,
		"grpc-keepalive-interval":     m.options.grpcKeepAliveInterval,
		"grpc-keepalive-timeout":      m.options.grpcKeepAliveTimeout,
		"enable-v2":                   true, // The harness manages members through it.

		"experimental-corrupt-check-time":              m.CorruptCheckTime,
		"experimental-enable-lease-checkpoint":         m.EnableLeaseCheckpoint,
		"experimental-enable-lease-checkpoint-persist": m.LeaseCheckpointPersist,
		"experimental-watch-progress-notify-interval":  progressInterval,
	}
	if m.DiscoveryURL != "" {
		delete(values, "initial-cluster")
	}
	addTLSFlags(values, "", m.ClientTLSInfo)
	addTLSFlags(values, "peer-", m.PeerTLSInfo)

	var flags []string
	for name, value := range values {
		// Zero stands for the default.
		if text := fmt.Sprint(value); text != "" && text != "0" && text != "0s" {
			flags = append(flags, "--"+name+"="+text)
		}
	}
	return flags
}

func addTLSFlags(values map[string]any, prefix string, info *transport.TLSInfo) {
	if info == nil {
		return
	}
	values[prefix+"cert-file"] = info.CertFile
	values[prefix+"key-file"] = info.KeyFile
	values[prefix+"client-cert-file"] = info.ClientCertFile
	values[prefix+"client-key-file"] = info.ClientKeyFile
	values[prefix+"trusted-ca-file"] = info.TrustedCAFile
	values[prefix+"client-cert-auth"] = info.ClientCertAuth

	var suites []string
	for _, id := range info.CipherSuites {
		suites = append(suites, tls.CipherSuiteName(id))
	}
	values["cipher-suites"] = strings.Join(suites, ",")
	versions := map[uint16]string{tls.VersionTLS12: "TLS1.2", tls.VersionTLS13: "TLS1.3"}
	values["tls-min-version"] = versions[info.MinVersion]
	values["tls-max-version"] = versions[info.MaxVersion]
}
