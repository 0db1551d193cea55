// SPDX-License-Identifier: Apache-2.0

// Verifies a gateway's witnessed checkpoints and a consistency proof with the code of Go's checksum database.
//
//	witnessed OLD-NOTE NEW-NOTE PROOF LOG-KEY WITNESS-KEY…
//
// The notes are files from /witnessed/checkpoint, and PROOF is a file from /consistency/OLD/NEW. The keys are verifier
// keys, and each of them must have signed both notes.
package main

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

// A witness verifies cosignatures (C2SP tlog-cosignature), whose key type the package note does not know.
type witness struct {
	name string
	key  []byte // The key type, and an Ed25519 key.
}

func parseWitness(text string) witness {
	parts := strings.SplitN(text, "+", 3)
	return witness{parts[0], must(base64.StdEncoding.DecodeString(parts[2]))}
}

func (w witness) Name() string { return w.name }

func (w witness) KeyHash() uint32 {
	hash := sha256.Sum256(append([]byte(w.name+"\n"), w.key...))
	return binary.BigEndian.Uint32(hash[:])
}

func (w witness) Verify(text, signature []byte) bool {
	message := fmt.Sprintf("cosignature/v1\ntime %d\n%s", binary.BigEndian.Uint64(signature), text)
	return ed25519.Verify(w.key[1:], []byte(message), signature[8:])
}

// openCheckpoint returns the tree of the note at path. The first of the keys is the log's, and its name is the origin.
func openCheckpoint(path string, keys []note.Verifier) tlog.Tree {
	opened := must(note.Open(must(os.ReadFile(path)), note.VerifierList(keys...)))
	if len(opened.Sigs) != len(keys) {
		log.Fatalf("%s is signed by %d of %d keys", path, len(opened.Sigs), len(keys))
	}
	lines := strings.Split(strings.TrimSuffix(opened.Text, "\n"), "\n")
	if len(lines) != 3 || lines[0] != keys[0].Name() {
		log.Fatalf("%s is not a three-line checkpoint of %s: %q", path, keys[0].Name(), opened.Text)
	}
	return tlog.Tree{N: must(strconv.ParseInt(lines[1], 10, 64)), Hash: must(tlog.ParseHash(lines[2]))}
}

func main() {
	log.SetFlags(0)
	keys := []note.Verifier{must(note.NewVerifier(os.Args[4]))}
	for _, text := range os.Args[5:] {
		keys = append(keys, parseWitness(text))
	}
	older, newer := openCheckpoint(os.Args[1], keys), openCheckpoint(os.Args[2], keys)

	var proof tlog.TreeProof
	for _, line := range strings.Fields(string(must(os.ReadFile(os.Args[3])))) {
		proof = append(proof, must(tlog.ParseHash(line)))
	}
	if err := tlog.CheckTree(proof, newer.N, newer.Hash, older.N, older.Hash); err != nil {
		log.Fatal(err)
	}
	fmt.Printf("the tree of %d entries is a prefix of the tree of %d\n", older.N, newer.N)
}
