package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/xeipuuv/gojsonschema"
	"sigs.k8s.io/yaml"
)

// chart is a chart's folder: all its files by their paths below it, with slashes.
type chart struct {
	meta  map[string]interface{}
	files map[string]string
}

func load(folder string) (*chart, error) {
	c := &chart{files: map[string]string{}}
	err := filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}

		content, err := os.ReadFile(path)
		if err != nil {
			return err
		}

		name, err := filepath.Rel(folder, path)
		c.files[filepath.ToSlash(name)] = string(content)
		return err
	})
	if err != nil {
		return nil, err
	}

	if err := yaml.UnmarshalStrict([]byte(c.files["Chart.yaml"]), &c.meta); err != nil || c.meta["name"] == nil {
		return nil, fmt.Errorf("%s/Chart.yaml is missing or wrong: %v", folder, err)
	}

	return c, nil
}

// values are the chart's own with those of the files over them, checked against the chart's schema.
func (c *chart) values(files []string) (map[string]interface{}, error) {
	values := map[string]interface{}{}
	if err := yaml.UnmarshalStrict([]byte(c.files["values.yaml"]), &values); err != nil {
		return nil, fmt.Errorf("values.yaml: %w", err)
	}

	for _, file := range files {
		content, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}

		over := map[string]interface{}{}
		if err := yaml.UnmarshalStrict(content, &over); err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}

		merge(values, over)
	}

	return values, c.check(values)
}

// merge lays one map over another: maps are merged, anything else is replaced, and null takes a key away, as in helm.
func merge(under, over map[string]interface{}) {
	for key, value := range over {
		inner, isMap := value.(map[string]interface{})
		below, wasMap := under[key].(map[string]interface{})
		switch {
		case value == nil:
			delete(under, key)
		case isMap && wasMap:
			merge(below, inner)
		default:
			under[key] = value
		}
	}
}

// check uses the library that helm itself uses, so its messages are helm's.
func (c *chart) check(values map[string]interface{}) error {
	schema, found := c.files["values.schema.json"]
	if !found {
		return nil
	}

	result, err := gojsonschema.Validate(gojsonschema.NewStringLoader(schema), gojsonschema.NewGoLoader(values))
	if err != nil {
		return fmt.Errorf("values.schema.json: %w", err)
	}

	if result.Valid() {
		return nil
	}

	lines := []string{"values don't meet the specifications of the schema:"}
	for _, problem := range result.Errors() {
		lines = append(lines, "- "+problem.String())
	}

	return errors.New(strings.Join(lines, "\n"))
}
