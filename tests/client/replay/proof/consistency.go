// SPDX-License-Identifier: Apache-2.0

// Compares Kezek's consistency proofs with those of Go's checksum database, for all pairs of small tree sizes.
//
//	consistency PROVER
//
// PROVER is the program built from consistency_prover.c. It must build the same proofs as tlog.ProveTree, and give the
// same verdict as tlog.CheckTree on each valid proof and on each of its alterations.
package main

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"log"
	"os"
	"os/exec"

	"golang.org/x/mod/sumdb/tlog"
)

const (
	prove = iota
	verify
)

// A claim says that the tree of oldSize leaves is a prefix of the tree of size leaves.
type claim struct {
	oldSize, size int64
	oldRoot, root tlog.Hash
	proof         tlog.TreeProof
}

// An exchange is a request to the prover, with the response that tlog predicts.
type exchange struct {
	what     string
	response []byte
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

// sizes returns every size up to 70, and those around larger powers of two. A tile has 256 leaves.
func sizes() []int64 {
	var all []int64
	for size := int64(1); size <= 70; size++ {
		all = append(all, size)
	}
	return append(all, 127, 128, 129, 254, 255, 256, 257, 258, 511, 512, 513, 767, 768, 769)
}

type tree []tlog.Hash

func (t tree) ReadHashes(indexes []int64) ([]tlog.Hash, error) {
	var hashes []tlog.Hash
	for _, index := range indexes {
		hashes = append(hashes, t[index])
	}
	return hashes, nil
}

func newTree(size int64) tree {
	var t tree
	for leaf := int64(0); leaf < size; leaf++ {
		t = append(t, must(tlog.StoredHashes(leaf, binary.LittleEndian.AppendUint64(nil, uint64(leaf)), t))...)
	}
	return t
}

// alterations returns claims that differ from the valid one in one respect, by name. Some are still valid, because a
// root does not commit to its tree's size.
func alterations(valid claim) map[string]claim {
	all := map[string]claim{}
	add := func(name string, alter func(c *claim)) {
		c := valid
		c.proof = append(tlog.TreeProof{}, valid.proof...)
		alter(&c)
		all[name] = c
	}
	for i := range valid.proof {
		add(fmt.Sprint("hash ", i, " changed"), func(c *claim) { c.proof[i][(valid.size+int64(i))%32] ^= 1 })
		add(fmt.Sprint("hash ", i, " removed"), func(c *claim) { c.proof = append(c.proof[:i], c.proof[i+1:]...) })
		if i > 0 {
			add(fmt.Sprint("hash ", i, " moved"), func(c *claim) { c.proof[i-1], c.proof[i] = c.proof[i], c.proof[i-1] })
		}
	}
	add("no hashes", func(c *claim) { c.proof = nil })
	add("64 hashes", func(c *claim) { c.proof = append(c.proof, make(tlog.TreeProof, 64-len(c.proof))...) })
	add("old root prepended", func(c *claim) { c.proof = append(tlog.TreeProof{c.oldRoot}, c.proof...) })
	add("root appended", func(c *claim) { c.proof = append(c.proof, c.root) })
	add("old root changed", func(c *claim) { c.oldRoot[c.size%32] ^= 1 })
	add("root changed", func(c *claim) { c.root[c.size%32] ^= 1 })
	add("equal roots", func(c *claim) { c.oldRoot = c.root })
	add("trees swapped", func(c *claim) { *c = claim{c.size, c.oldSize, c.root, c.oldRoot, c.proof} })
	for _, size := range []int64{0, valid.oldSize - 1, valid.oldSize + 1, valid.oldSize * 2, valid.size} {
		add(fmt.Sprint("old size ", size), func(c *claim) { c.oldSize = size })
	}
	for _, size := range []int64{0, valid.size - 1, valid.size + 1, valid.size * 2, valid.size + 1<<32, 1 << 62} {
		add(fmt.Sprint("size ", size), func(c *claim) { c.size = size })
	}
	return all
}

func encodeProof(proof tlog.TreeProof) []byte {
	data := []byte{byte(len(proof))}
	for _, hash := range proof {
		data = append(data, hash[:]...)
	}
	return data
}

func writeRequest(requests *bytes.Buffer, kind byte, c claim) {
	requests.WriteByte(kind)
	requests.Write(binary.LittleEndian.AppendUint64(nil, uint64(c.oldSize)))
	requests.Write(binary.LittleEndian.AppendUint64(nil, uint64(c.size)))
	requests.Write(c.oldRoot[:])
	requests.Write(c.root[:])
	requests.Write(encodeProof(c.proof))
}

func verdict(c claim) []byte {
	if tlog.CheckTree(c.proof, c.size, c.root, c.oldSize, c.oldRoot) != nil {
		return []byte{0}
	}
	return []byte{1}
}

func main() {
	log.SetFlags(0)
	all := sizes()
	t := newTree(all[len(all)-1])

	var requests bytes.Buffer
	var exchanges []exchange
	pairs := 0
	for last, size := range all {
		for _, oldSize := range all[:last+1] {
			valid := claim{oldSize, size, must(tlog.TreeHash(oldSize, t)), must(tlog.TreeHash(size, t)),
				must(tlog.ProveTree(size, oldSize, t))}
			pair := fmt.Sprintf("from %d to %d leaves, ", oldSize, size)
			pairs++
			writeRequest(&requests, prove, claim{oldSize: oldSize, size: size})
			writeRequest(&requests, verify, valid)
			exchanges = append(exchanges, exchange{pair + "the proof", encodeProof(valid.proof)},
				exchange{pair + "the verdict on the valid proof", []byte{1}})
			for name, altered := range alterations(valid) {
				writeRequest(&requests, verify, altered)
				exchanges = append(exchanges, exchange{pair + "the verdict with " + name, verdict(altered)})
			}
		}
	}

	prover := exec.Command(os.Args[1])
	prover.Stdin, prover.Stderr = &requests, os.Stderr
	responses := bytes.NewBuffer(must(prover.Output()))
	for _, e := range exchanges {
		if response := responses.Next(len(e.response)); !bytes.Equal(response, e.response) {
			log.Fatalf("%s is %x, but tlog's is %x", e.what, response, e.response)
		}
	}
	fmt.Printf("%d proofs and %d verdicts agree\n", pairs, len(exchanges)-pairs)
}
