package main

import (
	"encoding/json"
	"fmt"
	"strings"
	"text/template"

	"sigs.k8s.io/yaml"
)

// files is .Files: the chart's files but templates and what describes it.
type files map[string]string

// Get is a file's text; empty when there is none.
func (f files) Get(name string) string {
	if strings.HasPrefix(name, "templates/") || strings.HasPrefix(name, "values.") || name == "Chart.yaml" {
		return ""
	}

	return f[name]
}

// functions are those that helm adds to sprig's, and the ones that it takes away.
func (e *engine) functions() template.FuncMap {
	forbidden := func(...string) (string, error) { return "", fmt.Errorf("helm has no such function") }
	return template.FuncMap{
		"env":       forbidden,
		"expandenv": forbidden,
		"include":   func(name string, data interface{}) (string, error) { return run(e.root, name, data) },
		"tpl":       e.tpl,
		"toYaml":    toYaml,
		"fromYaml":  fromYaml,
		"toJson":    toJSON,
		"required":  required,
		"lookup":    e.lookup,
	}
}

// lookup finds what is installed, whatever its namespace; an empty map when there is no such thing, as in helm.
func (e *engine) lookup(apiVersion, kind, namespace, name string) (map[string]interface{}, error) {
	for _, document := range e.installed {
		found, err := fromYaml(document)
		if err != nil {
			return nil, err
		}

		metadata, _ := found["metadata"].(map[string]interface{})
		if found["apiVersion"] == apiVersion && found["kind"] == kind && metadata["name"] == name {
			return found, nil
		}
	}

	return map[string]interface{}{}, nil
}

func (e *engine) tpl(text string, data interface{}) (string, error) {
	set, err := e.root.Clone()
	if err == nil {
		_, err = set.New("tpl").Parse(text)
	}

	if err != nil {
		return "", err
	}

	return run(set, "tpl", data)
}

func toYaml(value interface{}) string {
	text, err := yaml.Marshal(value)
	if err != nil {
		return ""
	}

	return strings.TrimSuffix(string(text), "\n")
}

// fromYaml fails where helm returns the error as a value under "Error", which would end up in a manifest.
func fromYaml(text string) (map[string]interface{}, error) {
	value := map[string]interface{}{}
	err := yaml.UnmarshalStrict([]byte(text), &value)
	return value, err
}

func toJSON(value interface{}) (string, error) {
	text, err := json.Marshal(value)
	return string(text), err
}

func required(message string, value interface{}) (interface{}, error) {
	if text, isText := value.(string); value == nil || isText && text == "" {
		return nil, fmt.Errorf("%s", message)
	}

	return value, nil
}
