// Makes each kind of clientv3 call through one outage, from many clients at once, and prints a JSON
// line for each client. Arguments: root's password or "", and the endpoints, the affected one first.
// It prints "ready" once its streams are open. The first line of its input says that the outage has
// settled, and the second that it is over and that the key "last" has been written.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"
	"google.golang.org/grpc"
)

const (
	// Longer than an outage, so that a call can wait for its end.
	timeout = 30 * time.Second
	// The streams of a kind open at this interval, so that the outage meets each phase of a renewal.
	stagger = 140 * time.Millisecond
	streams = 12
)

type result struct {
	Call          string `json:"call"`
	Endpoints     string `json:"endpoints"`
	RequireLeader bool   `json:"requireLeader"`
	LongestMs     int64  `json:"longestMs"`
	Error         string `json:"error,omitempty"`
}

type caller struct {
	*clientv3.Client
	ctx   context.Context
	lease clientv3.LeaseID
}

var (
	password, endpoints = os.Args[1], os.Args[2:]
	settled, over       = make(chan struct{}), make(chan struct{})
	ready, done         sync.WaitGroup
	errEnded            = errors.New("ended")
)

// These begin during the outage.
var calls = map[string]func(caller) error{
	"Put":           func(c caller) error { return errorOf(c.Put(c.ctx, "key", "")) },
	"Get":           func(c caller) error { return errorOf(c.Get(c.ctx, "key")) },
	"Txn":           func(c caller) error { return errorOf(c.Txn(c.ctx).Then(clientv3.OpPut("key", "")).Commit()) },
	"KeepAliveOnce": func(c caller) error { return errorOf(c.KeepAliveOnce(c.ctx, c.lease)) },
	"login":         func(c caller) error { return errorOf(c.Authenticate(c.ctx, "root", password)) },
	// A watch that reconnects opens its stream in the same way.
	"new Watch": func(c caller) error { return next(watch(c)) },
}

// These begin before the outage, and return the check that follows it.
var lasting = map[string]func(caller) func() error{
	"Watch": func(c caller) func() error {
		changes := watch(c)
		must(0, next(changes))
		return func() error { return next(changes) }
	},
	// The lease outlasts the outage. A second one then shows that the stream works again.
	"KeepAlive": func(c caller) func() error {
		lease := must(c.Grant(c.ctx, 600)).ID
		renewals, ended := must(c.KeepAlive(c.ctx, lease)), make(chan struct{})
		go func() {
			for range renewals {
			}
			close(ended)
		}()
		second := must(c.Grant(c.ctx, 600)).ID
		return func() error {
			if _, isOpen := <-must(c.KeepAlive(c.ctx, second)); !isOpen {
				return errEnded
			}
			return checkOpen(ended)
		}
	},
	"session of 5 s":  session(5),
	"session of 10 s": session(10),
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func errorOf[T any](_ T, err error) error { return err }

func watch(c caller) clientv3.WatchChan {
	return clientv3.NewWatcher(c.Client).Watch(c.ctx, "last", clientv3.WithCreatedNotify())
}

func next(changes clientv3.WatchChan) error {
	select {
	case response, isOpen := <-changes:
		if !isOpen {
			return errEnded
		}
		return response.Err()
	case <-time.After(timeout):
		return context.DeadlineExceeded
	}
}

func session(seconds int) func(caller) func() error {
	return func(c caller) func() error {
		opened := must(concurrency.NewSession(c.Client, concurrency.WithTTL(seconds), concurrency.WithContext(c.ctx)))
		return func() error { return checkOpen(opened.Done()) }
	}
}

func checkOpen(ended <-chan struct{}) error {
	select {
	case <-ended:
		return errEnded
	default:
		return nil
	}
}

// Starts a client on the affected member. `prepare` runs before it learns of the other endpoints.
func start(row result, prepare func(caller) func(*result) error) {
	config := clientv3.Config{Endpoints: endpoints[:1], Username: "root", Password: password, Logger: zap.NewNop()}
	// This is also how long KeepAlive waits for its first response.
	config.DialTimeout = timeout
	// Otherwise the backoff, not the server, decides whether a call outlasts a restart.
	config.DialOptions = []grpc.DialOption{grpc.WithBackoffMaxDelay(2 * time.Second)}
	c := caller{Client: must(clientv3.New(config)), ctx: context.Background()}
	if row.RequireLeader {
		c.ctx = clientv3.WithRequireLeader(c.ctx)
	}
	ready.Add(1)
	done.Add(1)
	go func() {
		defer done.Done()
		finish := prepare(c)
		// KeepAlive opens its stream in the background.
		time.Sleep(time.Second)
		if row.Endpoints == "all" {
			c.SetEndpoints(endpoints...)
		}
		ready.Done()
		if err := finish(&row); err != nil {
			row.Error = err.Error()
		}
		fmt.Println(string(must(json.Marshal(row))))
	}()
}

// Calls once for each member, since clientv3 takes its endpoints in turn.
func startCalls(row result) {
	start(row, func(c caller) func(*result) error {
		lease := must(c.Grant(c.ctx, 600)).ID
		return func(row *result) error {
			<-settled
			for range endpoints {
				ctx, cancel := context.WithTimeout(c.ctx, timeout)
				began := time.Now()
				err := calls[row.Call](caller{c.Client, ctx, lease})
				cancel()
				row.LongestMs = max(row.LongestMs, time.Since(began).Milliseconds())
				if err != nil {
					return err
				}
			}
			return nil
		}
	})
}

func startStream(row result) {
	start(row, func(c caller) func(*result) error {
		check := lasting[row.Call](c)
		return func(*result) error {
			<-over
			return check()
		}
	})
}

func inEachWay(call string, run func(result)) {
	for _, which := range []string{"one", "all"} {
		run(result{Call: call, Endpoints: which})
		run(result{Call: call, Endpoints: which, RequireLeader: true})
	}
}

func main() {
	if password == "" {
		delete(calls, "login")
	}
	// A client begins with a random endpoint, so several make the same calls.
	for i := 0; i < 6; i++ {
		for call := range calls {
			inEachWay(call, startCalls)
		}
	}
	for i, ticks := 0, time.Tick(stagger); i < streams; i++ {
		<-ticks
		for call := range lasting {
			inEachWay(call, startStream)
		}
	}
	ready.Wait()
	fmt.Println(`"ready"`)
	input := bufio.NewScanner(os.Stdin)
	input.Scan()
	close(settled)
	input.Scan()
	close(over)
	done.Wait()
}
