// Letting etcd's tests damage the store of a member of ours as they damage that of their own. build-e2e.sh puts this
// file beside their function for it.

package testutil

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// asBBolt gives the data of a stopped member the form of a Go etcd's, which ours takes over at its next start: a bbolt file
// at path. OUR_ETCDUTL names the program that can. It does nothing to the data of a Go etcd.
func asBBolt(path string) error {
	member := filepath.Dir(filepath.Dir(path))
	store := filepath.Join(member, "rocks")
	if _, err := os.Stat(store); os.IsNotExist(err) {
		return nil
	}
	save := exec.Command(os.Getenv("OUR_ETCDUTL"), "snapshot", "save", path, "--data-dir", filepath.Dir(member))
	if output, err := save.CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, output)
	}
	return os.RemoveAll(store)
}
