// Stands in for the etcdserver.EtcdServer that the tests look into, by asking a process for its status.

package integration

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/api/v3/version"
	"go.etcd.io/etcd/client/pkg/v3/types"
	"go.etcd.io/etcd/server/v3/config"
	"go.etcd.io/etcd/server/v3/etcdserver"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/metadata"
)

const (
	statusPoll    = 25 * time.Millisecond
	statusTimeout = 2 * time.Second
)

var runningServers atomic.Int32

type serverProcess struct {
	Cfg     config.ServerConfig
	command *exec.Cmd
	log     *strings.Builder
	// conn has a socket of its own, without the TLS and the faults of the test's clients.
	conn           *grpc.ClientConn
	ready, stopped chan struct{}
	// header is that of the first status. It is set before ready is closed.
	header *pb.ResponseHeader
}

func startServer(command *exec.Cmd, cfg config.ServerConfig, statusSocket string) (*serverProcess, error) {
	conn, err := grpc.Dial("unix:"+statusSocket, grpc.WithInsecure(), grpc.WithConnectParams(grpc.ConnectParams{
		Backoff:           backoff.Config{BaseDelay: statusPoll, Multiplier: 1, MaxDelay: statusPoll},
		MinConnectTimeout: listenTimeout,
	}))
	if err != nil {
		return nil, err
	}
	log := &strings.Builder{}
	command.Stderr = io.MultiWriter(os.Stderr, log)
	if err := command.Start(); err != nil {
		conn.Close()
		return nil, err
	}
	s := &serverProcess{Cfg: cfg, command: command, log: log, conn: conn, ready: make(chan struct{}), stopped: make(chan struct{})}
	runningServers.Add(1)
	go func() {
		command.Wait()
		conn.Close()
		runningServers.Add(-1)
		close(s.stopped)
	}()
	go s.watchReadiness()
	return s, nil
}

func (s *serverProcess) watchReadiness() {
	for s.pause() {
		if response, err := s.status(); err == nil {
			s.header = response.Header
			close(s.ready)
			return
		}
	}
}

// waitListening also accepts an exit without an error, which is how a removed member ends.
func (s *serverProcess) waitListening(address string) error {
	for start := time.Now(); s.pause(); {
		if conn, err := net.Dial("tcp", address); err == nil {
			return conn.Close()
		}
		if time.Since(start) > listenTimeout {
			return fmt.Errorf("timed out waiting for %s to listen", s.Cfg.Name)
		}
	}
	return s.exitError()
}

// exitError may only be called when the process has ended.
func (s *serverProcess) exitError() error {
	if state := s.command.ProcessState; !state.Success() {
		return fmt.Errorf("%s ended with %v:\n%s", s.Cfg.Name, state, s.log)
	}
	return nil
}

// pause waits between two polls. It returns false if the process has ended.
func (s *serverProcess) pause() bool {
	select {
	case <-s.stopped:
		return false
	case <-time.After(statusPoll):
		return true
	}
}

func (s *serverProcess) status() (*pb.StatusResponse, error) {
	ctx, cancel := context.WithTimeout(context.Background(), statusTimeout)
	defer cancel()
	client := pb.NewMaintenanceClient(s.conn)
	response, err := client.Status(ctx, &pb.StatusRequest{})
	if rpctypes.Error(err) != rpctypes.ErrUserEmpty {
		return response, err
	}
	// Unlike 3.5, etcd 3.7 wants a user for this call. The password is the one that the tests give to root.
	login, err := pb.NewAuthClient(s.conn).Authenticate(ctx, &pb.AuthenticateRequest{Name: "root", Password: "123"})
	if err != nil {
		return nil, err
	}
	return client.Status(metadata.AppendToOutgoingContext(ctx, rpctypes.TokenFieldNameGRPC, login.Token), &pb.StatusRequest{})
}

func (s *serverProcess) hasClusterVersion() bool {
	dial := dialer{network: "unix", addr: strings.TrimPrefix(s.conn.Target(), "unix:")}
	client := http.Client{Timeout: statusTimeout, Transport: &http.Transport{
		Dial:              func(_, _ string) (net.Conn, error) { return dial.Dial() },
		DisableKeepAlives: true,
	}}
	response, err := client.Get("http://localhost/version")
	if err != nil {
		return false
	}
	defer response.Body.Close()
	var versions version.Versions
	return json.NewDecoder(response.Body).Decode(&versions) == nil && versions.Cluster != "not_decided"
}

// identity is nil for a process that ended before it served clients.
func (s *serverProcess) identity() *pb.ResponseHeader {
	select {
	case <-s.ready:
	case <-s.stopped:
	}
	return s.header
}

func (s *serverProcess) kill() {
	s.command.Process.Kill()
	<-s.stopped
}

func (s *serverProcess) Lead() uint64 {
	// The harness calls this in loops that do not sleep.
	s.pause()
	response, _ := s.status()
	return response.GetLeader()
}

func (s *serverProcess) Alarm(ctx context.Context, request *pb.AlarmRequest) (*pb.AlarmResponse, error) {
	return pb.NewMaintenanceClient(s.conn).Alarm(ctx, request)
}

func (s *serverProcess) pid() int                     { return s.command.Process.Pid }
func (s *serverProcess) ID() types.ID                 { return types.ID(s.identity().GetMemberId()) }
func (s *serverProcess) ClusterID() types.ID          { return types.ID(s.identity().GetClusterId()) }
func (s *serverProcess) Leader() types.ID             { return types.ID(s.Lead()) }
func (s *serverProcess) ReadyNotify() <-chan struct{} { return s.ready }
func (s *serverProcess) StopNotify() <-chan struct{}  { return s.stopped }

// The tests that call these are listed in exceptions.txt.

const internal = "only a server inside the test's process can do this"

func (s *serverProcess) AppliedIndex() uint64                            { panic(internal) }
func (s *serverProcess) CorruptionChecker() etcdserver.CorruptionChecker { panic(internal) }
func (s *serverProcess) FirstCommitInTermNotify() <-chan struct{}        { panic(internal) }
func (s *serverProcess) TransferLeadership() error                       { panic(internal) }
