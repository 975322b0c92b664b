package volumes

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"slipway.platform/agents/folder"
	"slipway.platform/agents/kube"
	"slipway.platform/agents/kubetest"
)

const (
	claims   = "/api/v1/namespaces/shop/persistentvolumeclaims/"
	classes  = "/apis/storage.k8s.io/v1/storageclasses/"
	snapshot = snapshotsAPI + "/namespaces/shop/volumesnapshots/before"
	content  = snapshotsAPI + "/volumesnapshotcontents/content"
	released = `{"status": {"phase": "Released"}}`
	restored = `{"spec": {"dataSource": {"kind": "VolumeSnapshot", "name": "before"}, "dataSourceRef": {"kind": "VolumeSnapshot", "name": "before"}}}`
)

// cluster has the class standard, and a snapshot with a file in it.
type cluster struct {
	*kubetest.Server
	t    *testing.T
	root string
}

func newCluster(t *testing.T) cluster {
	c := cluster{kubetest.New(t), t, t.TempDir()}
	c.Put(classes+"standard", `{"provisioner": "slipway.platform/shared-folder", "reclaimPolicy": "Delete", "volumeBindingMode": "WaitForFirstConsumer"}`)
	c.Put(snapshot, `{"metadata": {"uid": "s"}, "status": {"readyToUse": true, "boundVolumeSnapshotContentName": "content"}}`)
	c.Put(content, `{"spec": {"driver": "slipway.platform/shared-folder", "volumeSnapshotRef": {"uid": "s"}},
		"status": {"snapshotHandle": "snapshot-1", "restoreSize": 1073741824}}`)
	c.fill("snapshot-1")
	return c
}

func (c cluster) start() {
	go func() { _ = serve(c.t.Context(), kube.New(c.URL), folder.Root(c.root)) }()
}

func (c cluster) fill(name string) {
	if err := os.MkdirAll(filepath.Join(c.root, name, "data"), 0o700); err != nil {
		c.t.Fatal(err)
	}
}

func (c cluster) has(name string) bool {
	_, err := os.Stat(filepath.Join(c.root, name))
	return err == nil
}

// claim adds a claim whose UID is its name. Only the last step hands it to the provisioner, as in a cluster.
func (c cluster) claim(name, change string) {
	c.Put(claims+name, `{"metadata": {"uid": "`+name+`", "annotations": {"volume.kubernetes.io/selected-node": "worker"}},
		"spec": {"storageClassName": "standard", "accessModes": ["ReadWriteMany"], "resources": {"requests": {"storage": "1Gi"}}}}`)
	c.Put(claims+name, change)
	c.Put(claims+name, `{"metadata": {"annotations": {"volume.kubernetes.io/storage-provisioner": "slipway.platform/shared-folder"}}}`)
}

// oldVolume adds a released volume with data, in the format of upstream's library for provisioners.
func (c cluster) oldVolume(name, change string) {
	c.fill(name)
	c.Put(volumesPath+"/"+name, fmt.Sprintf(`{"metadata": {"uid": %q, "finalizers": ["kubernetes.io/pv-protection"],
		"annotations": {"pv.kubernetes.io/provisioned-by": "slipway.platform/shared-folder"}},
		"spec": {"persistentVolumeReclaimPolicy": "Delete", "local": {"path": %q}}, "status": {"phase": "Released"}}`, name, filepath.Join(c.root, name)))
	c.Put(volumesPath+"/"+name, change)
}

func (c cluster) awaitVolumes(count int) []string {
	c.t.Helper()
	kubetest.Until(c.t, fmt.Sprint("there are ", count, " volumes"), func() bool { return len(c.Texts(volumesPath)) == count })
	return c.Texts(volumesPath)
}

func (c cluster) awaitWarning(namespace, says string) {
	c.t.Helper()
	kubetest.Until(c.t, "a warning says "+says, func() bool {
		return slices.ContainsFunc(c.Texts("/api/v1/namespaces/"+namespace+"/events/"), func(event string) bool {
			return strings.Contains(event, says) && strings.Contains(event, `"type":"Warning"`)
		})
	})
}

func TestAVolumeComesAndGoes(t *testing.T) {
	c := newCluster(t)
	c.Put(classes+"standard", `{"mountOptions": ["noatime"]}`)
	c.start()
	c.claim("a", "{}")
	written := c.awaitVolumes(1)[0]
	for _, part := range []string{
		`"annotations":{"pv.kubernetes.io/provisioned-by":"slipway.platform/shared-folder"},"name":"pvc-a"`,
		`"accessModes":["ReadWriteMany"],"capacity":{"storage":"1Gi"}`,
		`"claimRef":{"apiVersion":"v1","kind":"PersistentVolumeClaim","name":"a","namespace":"shop","uid":"a"}`,
		`"local":{"path":"` + c.root + `/pvc-a"},"mountOptions":["noatime"]`,
		`{"required":{"nodeSelectorTerms":[{"matchExpressions":[{"key":"kubernetes.io/os","operator":"In","values":["linux"]}]}]}}`,
		`"persistentVolumeReclaimPolicy":"Delete","storageClassName":"standard","volumeMode":"Filesystem"`,
	} {
		if !strings.Contains(written, part) || !c.has("pvc-a") {
			t.Errorf("%s is missing in %s, or its folder is", part, written)
		}
	}
	c.Remove(claims + "a")
	c.Put(volumesPath+"/pvc-a", released)
	if c.awaitVolumes(0); c.has("pvc-a") {
		t.Error("the folder is still there")
	}
}

func TestOnlyWhatIsDueIsTouched(t *testing.T) {
	c := newCluster(t)
	c.Put(classes+"other", `{"provisioner": "example.org/other"}`)
	c.claim("without-pod", `{"metadata": {"annotations": {"volume.kubernetes.io/selected-node": ""}}}`)
	c.claim("bound", `{"spec": {"volumeName": "elsewhere"}}`)
	c.claim("other-class", `{"spec": {"storageClassName": "other"}}`)
	c.claim("no-class", `{"spec": {"storageClassName": "absent"}}`)
	kept := map[string]string{
		"pvc-in-use":    `{"status": {"phase": "Bound"}}`,
		"pvc-retained":  `{"spec": {"persistentVolumeReclaimPolicy": "Retain"}}`,
		"pvc-foreign":   `{"metadata": {"annotations": {"pv.kubernetes.io/provisioned-by": "example.org/other"}}}`,
		"pvc-by-hand":   `{"metadata": {"deletionTimestamp": "2026-01-01T00:00:00Z"}}`,
		"pvc-elsewhere": fmt.Sprintf(`{"spec": {"local": {"path": %q}}}`, filepath.Join(c.root, "pvc-in-use")),
	}
	for name, change := range kept {
		c.oldVolume(name, change)
	}
	c.oldVolume("pvc-old", "{}")
	c.start()
	c.awaitWarning("default", "volume pvc-elsewhere is not at")
	kubetest.Until(t, "the old volume is gone", func() bool { return c.Texts(volumesPath+"/pvc-old") == nil })
	c.claim("last", "{}")
	c.awaitVolumes(len(kept) + 1)
	for name := range kept {
		if !c.has(name + "/data") {
			t.Errorf("%s has lost its data", name)
		}
	}
	if c.has("pvc-old") || c.Requests("POST") != 1 {
		t.Errorf("the old folder is left, or there are too many volumes: %v", c.Texts(volumesPath))
	}
}

func TestDataIsKeptIfThePolicyChangesWhileTheWatchIsAway(t *testing.T) {
	c := newCluster(t)
	c.oldVolume("pvc-a", "{}")
	c.Refuse(volumesPath+"/pvc-a", http.StatusServiceUnavailable)
	c.start()
	c.awaitWarning("default", "service unavailable")
	c.Refuse(volumesPath, http.StatusServiceUnavailable)
	c.Put(volumesPath+"/pvc-a", `{"spec": {"persistentVolumeReclaimPolicy": "Retain"}}`)
	c.Refuse(volumesPath+"/pvc-a", 0)
	before := c.Requests("GET " + volumesPath + "/pvc-a")
	kubetest.Until(t, "the provisioner has looked again", func() bool { return c.Requests(" "+volumesPath+"/pvc-a") > before+1 })
	if !c.has("pvc-a/data") {
		t.Error("the data is gone")
	}
}

func TestAClaimThatCannotBeServedSaysWhyAndGetsNoVolume(t *testing.T) {
	for says, change := range map[string][2]string{
		"block volumes are not supported":   {claims + "a", `{"spec": {"volumeMode": "Block"}}`},
		"a selector is not supported":       {claims + "a", `{"spec": {"selector": {}}}`},
		"only be filled from a Volume":      {claims + "a", `{"spec": {"dataSource": {"kind": "PersistentVolumeClaim"}}}`},
		"VolumeSnapshot in its namespace":   {claims + "a", `{"spec": {"dataSource": null}}`},
		"snapshot absent can't be read":     {claims + "a", `{"spec": {"dataSource": {"name": "absent"}}}`},
		"snapshot before is not ready yet":  {snapshot, `{"status": {"readyToUse": false}}`},
		"content of snapshot before can't":  {snapshot, `{"status": {"boundVolumeSnapshotContentName": "absent"}}`},
		"snapshot before has no content":    {content, `{"spec": {"volumeSnapshotRef": {"uid": "another"}}}`},
		"no content of slipway.platform":    {content, `{"spec": {"driver": "example.org/other"}}`},
		"needs a volume of 2Gi, but the":    {content, `{"status": {"restoreSize": 2147483648}}`},
		"there is no snapshot":              {content, `{"status": {"snapshotHandle": "pvc-b"}}`},
		"snapshot before can't be copied: ": {content, `{"status": {"snapshotHandle": "snapshot-lost"}}`},
	} {
		t.Run(says, func(t *testing.T) {
			c := newCluster(t)
			c.fill("pvc-b")
			c.claim("a", restored)
			c.Put(change[0], change[1])
			c.start()
			if c.awaitWarning("shop", says); c.has("pvc-a") || c.Texts(volumesPath) != nil {
				t.Error("the claim has a folder or a volume")
			}
		})
	}
}

func TestAVolumeBeginsWithItsSnapshotWhenThatIsReady(t *testing.T) {
	c := newCluster(t)
	c.Put(snapshot, `{"status": {"readyToUse": false}}`)
	c.claim("a", restored)
	c.start()
	c.awaitWarning("shop", "not ready yet")
	c.Put(snapshot, `{"status": {"readyToUse": true}}`)
	if c.awaitVolumes(1); !c.has("pvc-a/data") {
		t.Error("the volume is empty")
	}
}

func TestAFolderIsRemovedIfItsClaimGoesBeforeTheVolumeIsWritten(t *testing.T) {
	c := newCluster(t)
	c.start()
	kubetest.Until(t, "the provisioner watches", func() bool { return c.Requests(volumesPath+"?watch") > 0 })
	c.Refuse(volumesPath, http.StatusServiceUnavailable)
	c.claim("a", "{}")
	c.awaitWarning("shop", "service unavailable")
	c.Remove(claims + "a")
	c.Refuse(volumesPath, 0)
	c.awaitVolumes(1)
	c.Put(volumesPath+"/pvc-a", released)
	if c.awaitVolumes(0); c.has("pvc-a") {
		t.Error("the folder is still there")
	}
}

func TestFoldersAndVolumesMatchTheClaimsOnAServerThatMisbehaves(t *testing.T) {
	var checks []func() bool
	for seed := range uint64(8) {
		c, dice, filled := newCluster(t), rand.New(rand.NewPCG(seed, 0)), map[string]bool{}
		c.Misbehave(seed)
		c.start()
		for index := range 6 {
			name := fmt.Sprint(index)
			switch dice.IntN(3) {
			case 0:
				c.claim(name, "{}")
				filled["pvc-"+name] = false
			case 1:
				c.claim(name, restored)
				filled["pvc-"+name] = true
			default:
				c.oldVolume("pvc-"+name, "{}")
			}
		}
		checks = append(checks, func() bool {
			found := map[string]bool{}
			for index := range 6 {
				name := fmt.Sprint("pvc-", index)
				written := c.Texts(volumesPath+"/"+name) != nil
				if written != c.has(name) {
					return false
				}
				if written {
					found[name] = c.has(name + "/data")
				}
			}
			return maps.Equal(found, filled)
		})
	}
	for seed, check := range checks {
		kubetest.Until(t, fmt.Sprint("the folders of seed ", seed, " match its claims"), check)
	}
}
