// An ordinary clientv3 program with a password: it writes, reads, watches and keeps leases alive
// until its input ends, and prints one JSON line for everything that happens. Arguments: the
// endpoints. The first also gets a client of its own.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

const (
	timeout = 5 * time.Second
	// Longer than a fault, so that a client with one endpoint can wait for its end.
	patientTimeout = 30 * time.Second
	watchers       = 9
	leases         = 3
	leaseSeconds   = 10
)

type line struct {
	Kind    string `json:"kind"`
	Key     string `json:"key"`
	StartMs int64  `json:"startMs"`
	EndMs   int64  `json:"endMs"`
	Error   string `json:"error,omitempty"`
}

var (
	output   sync.Mutex
	requests sync.WaitGroup
	ended    = make(chan struct{})
)

func report(kind, key string, start time.Time, err error) {
	told := line{Kind: kind, Key: key, StartMs: start.UnixMilli(), EndMs: time.Now().UnixMilli()}
	if err != nil {
		told.Error = err.Error()
	}
	output.Lock()
	defer output.Unlock()
	json.NewEncoder(os.Stdout).Encode(told)
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func connect(endpoints []string) *clientv3.Client {
	return must(clientv3.New(clientv3.Config{
		Endpoints: endpoints, Username: "root", Password: "secret", Logger: zap.NewNop(),
	}))
}

// Starts requests at a fixed rate, whether or not the earlier ones have ended.
func every(interval, limit time.Duration, kind string, request func(context.Context, string) error) {
	requests.Add(1)
	go func() {
		defer requests.Done()
		for count := 0; ; count++ {
			select {
			case <-ended:
				return
			case <-time.After(interval):
			}
			requests.Add(1)
			go func(key string) {
				defer requests.Done()
				ctx, cancel := context.WithTimeout(context.Background(), limit)
				defer cancel()
				start := time.Now()
				report(kind, key, start, request(ctx, key))
			}(fmt.Sprintf("%s/%d", kind, count))
		}
	}()
}

func put(client *clientv3.Client) func(context.Context, string) error {
	return func(ctx context.Context, key string) error {
		_, err := client.Put(ctx, key, "value")
		return err
	}
}

func get(client *clientv3.Client, options ...clientv3.OpOption) func(context.Context, string) error {
	return func(ctx context.Context, _ string) error {
		_, err := client.Get(ctx, "put/0", options...)
		return err
	}
}

// Tries until the watch exists, since Go etcd may refuse a token that another member has just issued.
func createWatch(ctx context.Context, client *clientv3.Client, revision int64) (clientv3.WatchChan, int64) {
	for ; ; time.Sleep(100 * time.Millisecond) {
		watcher := clientv3.NewWatcher(client)
		changes := watcher.Watch(ctx, "put/", clientv3.WithPrefix(), clientv3.WithRev(revision), clientv3.WithCreatedNotify())
		if first := <-changes; first.Created && first.Err() == nil {
			return changes, first.Header.Revision
		}
		watcher.Close()
	}
}

// Watches as the manual recommends: it requires a leader, and watches again when there is none.
func watchWithLeader(client *clientv3.Client, kind string) {
	ctx := clientv3.WithRequireLeader(context.Background())
	changes, revision := createWatch(ctx, client, 0)
	go func() {
		for ; ; changes, _ = createWatch(ctx, client, revision+1) {
			for response := range changes {
				for _, event := range response.Events {
					revision = event.Kv.ModRevision
					report(kind, string(event.Kv.Key), time.Now(), nil)
				}
			}
		}
	}()
}

// Watches without any option. Such a watch must never end.
func watch(client *clientv3.Client, kind string) {
	changes, _ := createWatch(context.Background(), client, 0)
	go func() {
		for response := range changes {
			for _, event := range response.Events {
				report(kind, string(event.Kv.Key), time.Now(), nil)
			}
		}
		report(kind, "", time.Now(), fmt.Errorf("the watch has ended"))
	}()
}

func keepAlive(client *clientv3.Client, key string) {
	ctx := context.Background()
	lease := must(client.Grant(ctx, leaseSeconds))
	must(client.Put(ctx, key, "", clientv3.WithLease(lease.ID)))
	renewals := must(client.KeepAlive(ctx, lease.ID))
	go func() {
		for range renewals {
		}
	}()
}

func main() {
	endpoints := os.Args[1:]
	all, single := connect(endpoints), connect(endpoints[:1])
	clients := make([]*clientv3.Client, watchers+leases)
	for i := range clients {
		clients[i] = connect(endpoints)
		clients[i].ActiveConnection().Connect()
	}
	// One client opens its watches on the faulty member, which the others may all miss by chance.
	clients[0].SetEndpoints(endpoints[0])
	// Otherwise all streams would go to the member that accepts connections first.
	time.Sleep(time.Second)
	for i := 0; i < watchers; i++ {
		watch(clients[i], fmt.Sprintf("watch-plain%d", i))
		watchWithLeader(clients[i], fmt.Sprintf("watch-leader%d", i))
	}
	clients[0].SetEndpoints(endpoints...)
	watch(single, "watch-single")
	for i := 0; i < leases; i++ {
		keepAlive(clients[watchers+i], fmt.Sprintf("live/%d", i))
	}
	every(50*time.Millisecond, timeout, "put", put(all))
	every(50*time.Millisecond, timeout, "get", get(all))
	every(250*time.Millisecond, patientTimeout, "single-put", put(single))
	every(250*time.Millisecond, patientTimeout, "single-get", get(single))
	every(250*time.Millisecond, timeout, "serializable", get(single, clientv3.WithSerializable()))
	io.Copy(io.Discard, os.Stdin)
	close(ended)
	requests.Wait()
	report("ended", "", time.Now(), nil)
	// The watchers go on until the process is killed.
	time.Sleep(time.Hour)
}
