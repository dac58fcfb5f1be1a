# The rules of the specification, without Redocly's advice on style.
extends:
  - spec
rules:
  no-invalid-schema-examples: error
  no-invalid-media-type-examples: error
  no-required-schema-properties-undefined: error
  security-defined: error
