// SPDX-License-Identifier: Apache-2.0

// Reads kezek's checkpoints, tiles and proofs with the code of Go's checksum database, which nobody of kezek wrote.
//
//	others CLUSTER-FILE SITE PROOF…
//
// SITE is a folder with what a web server of the ledger has: checkpoint, tile/…. Each PROOF is a tlog-proof of an entry.
package main

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"
)

type clusterFile struct {
	Cluster string
	Nodes   []struct {
		ID    int
		Key   string
		Until int64
	}
}

func must(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, "others:", err)
		os.Exit(1)
	}
}

func read(path string) []byte {
	data, err := os.ReadFile(path)
	must(err)
	return data
}

// verifiers gives the nodes' present keys as note.Open wants them: name+hash+key.
func verifiers(file clusterFile) []note.Verifier {
	var list []note.Verifier
	for _, node := range file.Nodes {
		if node.Until > 0 {
			continue
		}
		key, err := hex.DecodeString(node.Key)
		must(err)
		text, err := note.NewEd25519VerifierKey("kezek/"+file.Cluster, key)
		must(err)
		verifier, err := note.NewVerifier(text)
		must(err)
		list = append(list, verifier)
	}
	return list
}

// openCheckpoint gives the tree that a majority of the nodes signed.
func openCheckpoint(text []byte, nodes []note.Verifier) tlog.Tree {
	opened, err := note.Open(text, note.VerifierList(nodes...))
	must(err)
	if 2*len(opened.Sigs) <= len(nodes) {
		must(fmt.Errorf("%d of %d nodes signed the checkpoint", len(opened.Sigs), len(nodes)))
	}
	lines := strings.Split(opened.Text, "\n")
	size, err := strconv.ParseInt(lines[1], 10, 64)
	must(err)
	root, err := tlog.ParseHash(lines[2])
	must(err)
	return tlog.Tree{N: size, Hash: root}
}

// site reads tiles from a folder. Go's paths have the tiles' height in them, and those of C2SP do not.
type site string

func (s site) Height() int                         { return 8 }
func (s site) SaveTiles(_ []tlog.Tile, _ [][]byte) {}

func (s site) path(tile tlog.Tile) string {
	return filepath.Join(string(s), strings.Replace(tile.Path(), "tile/8/", "tile/", 1))
}

func (s site) ReadTiles(tiles []tlog.Tile) ([][]byte, error) {
	var all [][]byte
	for _, tile := range tiles {
		data, err := os.ReadFile(s.path(tile))
		if err != nil {
			return nil, err
		}
		all = append(all, data)
	}
	return all, nil
}

// records reads all entries from their bundles.
func (s site) records(count int64) [][]byte {
	var all [][]byte
	for int64(len(all)) < count {
		width := count - int64(len(all))
		if width > 256 {
			width = 256
		}
		data := read(strings.Replace(s.path(tlog.Tile{H: 8, L: -1, N: int64(len(all)) / 256, W: int(width)}),
			"tile/data/", "tile/entries/", 1))
		for len(data) > 0 {
			size := binary.BigEndian.Uint16(data)
			all = append(all, data[2:2+size])
			data = data[2+size:]
		}
	}
	return all
}

func checkProof(text []byte, nodes []note.Verifier) {
	head, checkpoint, _ := bytes.Cut(text, []byte("\n\n"))
	tree := openCheckpoint(checkpoint, nodes)
	lines := strings.Split(string(head), "\n")
	if lines[0] != "c2sp.org/tlog-proof@v1" {
		must(fmt.Errorf("%q begins no proof", lines[0]))
	}
	record, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(lines[1], "extra "))
	must(err)
	index, err := strconv.ParseInt(strings.TrimPrefix(lines[2], "index "), 10, 64)
	must(err)
	var proof tlog.RecordProof
	for _, line := range lines[3:] {
		hash, err := tlog.ParseHash(line)
		must(err)
		proof = append(proof, hash)
	}
	must(tlog.CheckRecord(proof, tree.N, tree.Hash, index, tlog.RecordHash(record)))
}

func main() {
	var file clusterFile
	must(json.Unmarshal(read(os.Args[1]), &file))
	folder := site(os.Args[2])
	nodes := verifiers(file)
	tree := openCheckpoint(read(filepath.Join(os.Args[2], "checkpoint")), nodes)

	// The reader checks each tile against the root that the nodes signed.
	hashes := tlog.TileHashReader(tree, folder)
	for i, record := range folder.records(tree.N) {
		index := int64(i)
		proof, err := tlog.ProveRecord(tree.N, index, hashes)
		must(err)
		must(tlog.CheckRecord(proof, tree.N, tree.Hash, index, tlog.RecordHash(record)))
	}
	for _, path := range os.Args[3:] {
		checkProof(read(path), nodes)
	}
	fmt.Printf("%d entries and %d proofs are right\n", tree.N, len(os.Args)-3)
}
