// Proxies between the members, for partitions. They listen on Unix sockets, so the kernel tells which process
// opened a connection, also under TLS.

package integration

import (
	"net"
	"sync"
	"syscall"

	"go.etcd.io/etcd/client/pkg/v3/testutil"
)

// link is a pair of process IDs, the lower one first.
type link [2]int

// everyPeer in a link stands for all other processes.
const everyPeer = 0

func linkOf(a, b int) link { return link{min(a, b), max(a, b)} }

type peerNetwork struct {
	mu  sync.Mutex
	cut map[link]bool
	// broken has the connections that have lost bytes. They are closed when their link is restored.
	broken map[net.Conn]link
}

var peers = peerNetwork{cut: map[link]bool{}, broken: map[net.Conn]link{}}

func (m *member) Pause()  { peers.setCut(linkOf(m.s.pid(), everyPeer), true) }
func (m *member) Resume() { peers.setCut(linkOf(m.s.pid(), everyPeer), false) }

func (m *member) InjectPartition(_ testutil.TB, others ...*member) {
	for _, other := range others {
		peers.setCut(linkOf(m.s.pid(), other.s.pid()), true)
	}
}

func (m *member) RecoverPartition(_ testutil.TB, others ...*member) {
	for _, other := range others {
		peers.setCut(linkOf(m.s.pid(), other.s.pid()), false)
	}
}

func (n *peerNetwork) setCut(changed link, isCut bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.cut[changed] = isCut
	for conn, l := range n.broken {
		if !n.isCut(l) {
			conn.Close()
			delete(n.broken, conn)
		}
	}
}

func (n *peerNetwork) isCut(l link) bool {
	return n.cut[l] || n.cut[linkOf(l[0], everyPeer)] || n.cut[linkOf(l[1], everyPeer)]
}

// drops reports whether bytes for conn are lost, and if so marks it as broken.
func (n *peerNetwork) drops(conn net.Conn, l link) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	if !n.isCut(l) {
		return false
	}
	n.broken[conn] = l
	return true
}

// proxy forwards connections to the address of the process pid, until the listener is closed.
func (n *peerNetwork) proxy(listener net.Listener, pid int, address string) {
	for {
		caller, err := listener.Accept()
		if err != nil {
			return
		}
		callee, err := net.Dial("tcp", address)
		if err != nil {
			caller.Close()
			continue
		}
		l := linkOf(callerPID(caller), pid)
		go n.forward(caller, callee, l)
		go n.forward(callee, caller, l)
	}
}

func (n *peerNetwork) forward(from, to net.Conn, l link) {
	defer to.Close()
	buffer := make([]byte, 64<<10)
	for {
		count, err := from.Read(buffer)
		if err != nil {
			return
		}
		if !n.drops(to, l) {
			// After an error the opposite direction ends too, and closes from.
			to.Write(buffer[:count])
		}
	}
}

func callerPID(conn net.Conn) int {
	var credentials *syscall.Ucred
	raw, err := conn.(syscall.Conn).SyscallConn()
	if err == nil {
		raw.Control(func(fd uintptr) {
			credentials, err = syscall.GetsockoptUcred(int(fd), syscall.SOL_SOCKET, syscall.SO_PEERCRED)
		})
	}
	if err != nil {
		panic(err)
	}
	return int(credentials.Pid)
}
