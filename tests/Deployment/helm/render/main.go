// Command render prints the manifests of a chart as `helm template` would, for tests on machines without helm. It knows what our chart uses of
// helm's template language and no more.
//
//	render [-release NAME] [-namespace NAME] [-notes] [-installed FILE] CHART [VALUES-FILE...]
//
// It ends with 1, and says why on standard error, when helm would refuse.
package main

import (
	"flag"
	"fmt"
	"os"
	"strings"
)

func main() {
	release := flag.String("release", "test", "the release's name")
	namespace := flag.String("namespace", "default", "the release's namespace")
	notes := flag.Bool("notes", false, "print NOTES.txt in place of the manifests")
	installed := flag.String("installed", "", "a file of manifests that `lookup` is to find")
	flag.Parse()
	if flag.NArg() == 0 {
		fmt.Fprintln(os.Stderr, "usage: render [-release NAME] [-namespace NAME] [-notes] [-installed FILE] CHART [VALUES-FILE...]")
		os.Exit(2)
	}

	text, err := render(flag.Arg(0), flag.Args()[1:], *release, *namespace, *installed, *notes)
	if err != nil {
		fmt.Fprintln(os.Stderr, "render:", err)
		os.Exit(1)
	}

	fmt.Print(text)
}

func render(folder string, valueFiles []string, release, namespace, installed string, notes bool) (string, error) {
	chart, err := load(folder)
	if err != nil {
		return "", err
	}

	values, err := chart.values(valueFiles)
	if err != nil {
		return "", err
	}

	engine, err := newEngine(chart, values, release, namespace)
	if err != nil {
		return "", err
	}

	if installed != "" {
		text, err := os.ReadFile(installed)
		if err != nil {
			return "", err
		}

		engine.installed = strings.Split(string(text), "\n---\n")
	}

	if notes {
		return engine.execute("templates/NOTES.txt")
	}

	return engine.manifests()
}
