package main

import (
	"fmt"
	"path"
	"sort"
	"strings"
	"text/template"

	"github.com/Masterminds/sprig"
	"sigs.k8s.io/yaml"
)

// The Kubernetes that the chart is rendered for.
const kubeMajor, kubeMinor = "1", "30"

type engine struct {
	chart *chart
	root  *template.Template
	top   map[string]interface{}

	// Manifests that are there already.
	installed []string
}

func newEngine(c *chart, values map[string]interface{}, release, namespace string) (*engine, error) {
	e := &engine{chart: c, root: template.New("chart").Option("missingkey=zero")}
	e.root.Funcs(sprig.TxtFuncMap()).Funcs(e.functions())
	e.top = map[string]interface{}{
		"Values":  values,
		"Chart":   titled(c.meta),
		"Release": map[string]interface{}{"Name": release, "Namespace": namespace, "Service": "Helm", "IsInstall": true, "IsUpgrade": false, "Revision": 1},
		"Files":   files(c.files),
		"Capabilities": map[string]interface{}{
			"KubeVersion": map[string]interface{}{"Version": "v" + kubeMajor + "." + kubeMinor + ".0", "Major": kubeMajor, "Minor": kubeMinor},
		},
	}
	for _, name := range e.templates() {
		if _, err := e.root.New(e.fullName(name)).Parse(c.files[name]); err != nil {
			return nil, err
		}
	}

	return e, nil
}

// titled writes the keys of Chart.yaml as templates ask for them: apiVersion is .Chart.APIVersion, all others only begin with a capital.
func titled(meta map[string]interface{}) map[string]interface{} {
	result := map[string]interface{}{}
	for key, value := range meta {
		result[strings.ToUpper(key[:1])+key[1:]] = value
	}

	result["APIVersion"] = meta["apiVersion"]
	return result
}

func (e *engine) fullName(name string) string {
	return fmt.Sprintf("%v/%s", e.chart.meta["name"], name)
}

func (e *engine) templates() []string {
	var names []string
	for name := range e.chart.files {
		if strings.HasPrefix(name, "templates/") {
			names = append(names, name)
		}
	}

	sort.Strings(names)
	return names
}

func (e *engine) execute(name string) (string, error) {
	e.top["Template"] = map[string]interface{}{"Name": e.fullName(name), "BasePath": e.fullName("templates")}
	text, err := run(e.root, e.fullName(name), e.top)
	return text, err
}

// run executes a template. What is not set is written as nothing, as helm does.
func run(set *template.Template, name string, data interface{}) (string, error) {
	var text strings.Builder
	err := set.ExecuteTemplate(&text, name, data)
	return strings.ReplaceAll(text.String(), "<no value>", ""), err
}

// manifests are all that would be sent to Kubernetes, hooks too, one document each.
func (e *engine) manifests() (string, error) {
	var all strings.Builder
	for _, name := range e.templates() {
		if strings.HasPrefix(path.Base(name), "_") || path.Base(name) == "NOTES.txt" {
			continue
		}

		text, err := e.execute(name)
		if err != nil {
			return "", err
		}

		for _, document := range strings.Split("\n"+text, "\n---") {
			var content map[string]interface{}
			// Strict: of a key that is there twice, Kubernetes would silently take one.
			if err := yaml.UnmarshalStrict([]byte(document), &content); err != nil {
				return "", fmt.Errorf("%s is no good YAML: %w\n%s", name, err, document)
			}

			if len(content) > 0 {
				fmt.Fprintf(&all, "---\n# Source: %s\n%s\n", e.fullName(name), strings.TrimSpace(document))
			}
		}
	}

	return all.String(), nil
}
