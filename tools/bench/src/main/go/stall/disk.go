package main

import (
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"
)

const (
	poll = 5 * time.Millisecond

	// Writes to a file within this time after a delayed one share its delay. Otherwise etcd, which
	// writes each page with its own system call, would wait far longer than on a real slow disk.
	burst = 20 * time.Millisecond

	// While a file with this suffix exists next to the control file, statfs reports these sizes.
	lowSuffix                   = ".low"
	lowFreeBytes, lowTotalBytes = 900 << 20, 100 << 30
)

// slowDisk delays the requests that change files or directories. Reads are never delayed.
type slowDisk struct {
	fuse.RawFileSystem
	control string
	delay   atomic.Int64
	bursts  sync.Map // the end of the last delayed write, by node
	walOnly atomic.Bool
	inWAL   sync.Map // whether a node is the WAL directory or one of its files
}

// disk runs a command with a slowDisk mounted on a directory, and returns its exit code. The caller
// provides a mount namespace, so the mounts disappear with this process.
func disk(control, directory string, command []string) int {
	backing := control + ".data"
	check("create the directory", os.MkdirAll(directory, 0o700))
	check("create the directory", os.MkdirAll(backing, 0o700))
	check("bind the directory", syscall.Mount(directory, backing, "", syscall.MS_BIND, ""))
	check("detach the directory", syscall.Mount("", backing, "", syscall.MS_PRIVATE, ""))
	cached := time.Hour
	options := fs.Options{EntryTimeout: &cached, AttrTimeout: &cached, MountOptions: fuse.MountOptions{
		DirectMountStrict: true,
		DisableXAttrs:     true,
		MaxWrite:          1 << 20,
		// With passthrough, the kernel would write to the backing files directly.
		DisabledCapabilities: fuse.CAP_PASSTHROUGH,
	}}
	files := fs.NewNodeFS(must(fs.NewLoopbackRoot(backing)), &options)
	slow := &slowDisk{RawFileSystem: files, control: control}
	server, err := fuse.NewServer(slow, directory, &options.MountOptions)
	check("mount a FUSE file system", err)
	go server.Serve()
	check("mount a FUSE file system", server.WaitMount())
	go slow.followControl()

	// go-fuse leaves /dev/fuse inheritable. A member that held it could not be killed during a
	// request, because the kernel aborts requests only when the last descriptor is closed.
	for _, entry := range must(os.ReadDir("/proc/self/fd")) {
		if fd := must(strconv.Atoi(entry.Name())); fd > 2 {
			syscall.CloseOnExec(fd)
		}
	}
	runtime.LockOSThread() // Pdeathsig is sent when the starting thread exits.
	member := exec.Command(command[0], command[1:]...)
	member.Stdout, member.Stderr = os.Stdout, os.Stderr
	member.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	check("start the command", member.Start())
	_ = member.Wait() // The exit code reports a failure.
	return member.ProcessState.ExitCode()
}

// The control file contains the delay, such as "200ms", or "200ms wal" to delay only the WAL.
// Without the file, the disk is healthy.
func (d *slowDisk) followControl() {
	for range time.Tick(4 * poll) {
		text, _ := os.ReadFile(d.control)
		duration, walOnly := strings.CutSuffix(strings.TrimSpace(string(text)), " wal")
		delay, _ := time.ParseDuration(duration)
		d.walOnly.Store(walOnly)
		d.delay.Store(int64(delay))
	}
}

// wait returns early if the delay is lowered. A marker file proves that the fault had an effect.
func (d *slowDisk) wait(kind string, node uint64) bool {
	if d.delay.Load() == 0 || d.walOnly.Load() && !d.isWAL(node) {
		return false
	}
	check("write a marker", os.WriteFile(d.control+".delayed-"+kind, nil, 0o600))
	for began := time.Now(); time.Since(began) < time.Duration(d.delay.Load()); {
		time.Sleep(poll)
	}
	return true
}

func (d *slowDisk) isWAL(node uint64) bool {
	found, _ := d.inWAL.Load(node)
	return found == true
}

// etcd creates its WAL directory under a temporary name.
func (d *slowDisk) classify(parent uint64, name string, entry *fuse.EntryOut) {
	d.inWAL.Store(entry.NodeId, name == "wal" || name == "wal.tmp" || d.isWAL(parent))
}

type cancel = <-chan struct{}

func (d *slowDisk) Lookup(c cancel, in *fuse.InHeader, name string, out *fuse.EntryOut) fuse.Status {
	defer d.classify(in.NodeId, name, out)
	return d.RawFileSystem.Lookup(c, in, name, out)
}

func (d *slowDisk) Mkdir(c cancel, in *fuse.MkdirIn, name string, out *fuse.EntryOut) fuse.Status {
	defer d.classify(in.NodeId, name, out)
	return d.RawFileSystem.Mkdir(c, in, name, out)
}

func (d *slowDisk) Writev(c cancel, in *fuse.WriteIn, data [][]byte) (uint32, fuse.Status) {
	last, found := d.bursts.Load(in.NodeId)
	if (!found || time.Since(last.(time.Time)) > burst) && d.wait("write", in.NodeId) {
		d.bursts.Store(in.NodeId, time.Now())
	}
	return d.RawFileSystem.Writev(c, in, data)
}

func (d *slowDisk) Fsync(c cancel, in *fuse.FsyncIn) fuse.Status {
	d.wait("sync", in.NodeId)
	return d.RawFileSystem.Fsync(c, in)
}

func (d *slowDisk) FsyncDir(c cancel, in *fuse.FsyncIn) fuse.Status {
	d.wait("sync", in.NodeId)
	return d.RawFileSystem.FsyncDir(c, in)
}

func (d *slowDisk) Fallocate(c cancel, in *fuse.FallocateIn) fuse.Status {
	d.wait("metadata", in.NodeId)
	return d.RawFileSystem.Fallocate(c, in)
}

func (d *slowDisk) Create(c cancel, in *fuse.CreateIn, name string, out *fuse.CreateOut) fuse.Status {
	d.wait("metadata", in.NodeId)
	defer d.classify(in.NodeId, name, &out.EntryOut)
	return d.RawFileSystem.Create(c, in, name, out)
}

func (d *slowDisk) Rename(c cancel, in *fuse.RenameIn, from, to string) fuse.Status {
	d.wait("metadata", in.NodeId)
	return d.RawFileSystem.Rename(c, in, from, to)
}

func (d *slowDisk) Unlink(c cancel, in *fuse.InHeader, name string) fuse.Status {
	d.wait("metadata", in.NodeId)
	return d.RawFileSystem.Unlink(c, in, name)
}

func (d *slowDisk) StatFs(c cancel, in *fuse.InHeader, out *fuse.StatfsOut) fuse.Status {
	status := d.RawFileSystem.StatFs(c, in, out)
	if _, err := os.Stat(d.control + lowSuffix); err == nil && status.Ok() {
		block := uint64(out.Frsize)
		out.Blocks, out.Bfree, out.Bavail = lowTotalBytes/block, lowFreeBytes/block, lowFreeBytes/block
	}
	return status
}

// Flush is declined, so that closing a file does not wait for another thread's write.
func (d *slowDisk) Flush(cancel, *fuse.FlushIn) fuse.Status {
	return fuse.ENOSYS
}
