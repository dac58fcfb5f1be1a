// Makes the fields of a form from the JSON Schema of a method's parameters. An editor has a node, and a function that reads its value.

import { element, setText } from './words.js';

/** A field's text is no value of its type. */
export class Invalid extends Error {
  constructor(message, input) {
    super(message);
    this.input = input;
  }
}

const WHOLE = /^-?\d+$/;
const DECIMAL = /^-?\d+(\.\d+)?([eE][+-]?\d+)?$/;
const FORMAT_HINTS = { int32: 'whole number', int64: 'whole number', 'big-integer': 'whole number', decimal: 'number', double: 'number', float: 'number' };

let lastId = 0;

function button(text, action) {
  const made = element('button', '', text);
  made.type = 'button';
  made.addEventListener('click', action);
  return made;
}

function checkbox(text) {
  const label = element('label');
  const box = Object.assign(element('input'), { type: 'checkbox' });
  label.append(box, text);
  return [label, box];
}

function select(labels) {
  const made = element('select');
  made.append(...labels.map((label) => new Option(label)));
  return made;
}

export class Form {
  #components;

  /** The argument is the OpenAPI document's components.schemas. */
  constructor(components = {}) {
    this.#components = components;
  }

  #resolve(schema) {
    if (!schema.$ref) return schema;
    const name = decodeURIComponent(schema.$ref.split('/').at(-1));
    return { title: name, ...this.#components[name] };
  }

  /** Returns the editor of an object, without a frame. The editor's find(path) returns the node at the segments of a JSON Pointer. */
  fields(schema, path = []) {
    const node = element('div', 'fields');
    const editors = Object.entries(schema.properties ?? {}).map(([name, part]) => {
      if ('const' in part) return [name, { read: () => part.const }];
      const editor = this.#labelled(name, part, path, schema.required?.includes(name));
      node.append(editor.node);
      return [name, editor];
    });
    // A parameter that a later version has added is accepted only if it is left out.
    const isSent = ([name, value]) => value !== null || schema.required?.includes(name);
    return {
      node,
      read: () => Object.fromEntries(editors.map(([name, editor]) => [name, editor.read()]).filter(isSent)),
      find: ([first, ...rest]) => editors.find(([name]) => name === first)?.[1].find?.(rest) ?? node,
    };
  }

  /** A required value that may be null is any reference in a Java record. It is rarely meant to be null, so that takes a click. */
  #labelled(name, schema, path, isRequired) {
    const present = schema.anyOf?.find((each) => each.type !== 'null');
    const type = this.#resolve(present ?? schema);
    const isOptional = present && (!isRequired || path.includes(type.title));
    const editor = isOptional ? this.#optional(name, type) : this.#editor(name, type, path);
    const node = element('div', 'field');
    const label = element(editor.input ? 'label' : 'span', 'field-name', name);
    label.append(element('small', '', [hintOf(type), isOptional && 'optional'].filter(Boolean).join(', ')));
    if (editor.input) label.htmlFor = editor.input.id = `field-${++lastId}`;
    else Object.assign(node, { role: 'group', ariaLabel: name });
    node.dataset.name = name;
    const [nullLabel, isNull] = checkbox('null');
    nullLabel.className = 'null';
    isNull.addEventListener('change', () => (editor.node.hidden = isNull.checked));
    node.append(label, editor.node, ...(present && !isOptional ? [nullLabel] : []));
    return { node, read: () => (isNull.checked ? null : editor.read()), find: (rest) => (rest.length && editor.find?.(rest)) || node };
  }

  /** The path has the titles of the enclosing records that the user could not leave out. */
  #editor(name, type, path) {
    if (type.oneOf) return this.#choice(name, type.oneOf.map((each) => this.#resolve(each)));
    if (type.prefixItems) return this.#taggedConstant(name, type, path);
    if (type.type === 'array') return this.#list(type.items);
    if (type.type === 'object' && typeof type.additionalProperties === 'object') return this.#map(type);
    if (type.type === 'object') return path.includes(type.title) ? this.#optional(name, type) : this.#record(type, path);
    if (type.enum || type.type === 'boolean') return constantEditor(type.enum ?? [false, true]);
    return scalarEditor(name, type);
  }

  #record(type, path) {
    const editor = this.fields(type, [...path, type.title]);
    editor.node.classList.add('nested');
    return editor;
  }

  /** A simple value is left out while its field is empty. Other editors are made on demand, so a type may contain itself. */
  #optional(name, type) {
    if (type.enum || type.type === 'boolean') return constantEditor([null, ...(type.enum ?? [false, true])]);
    if (isText(type)) return optionalText(scalarEditor(name, type));
    if (!type.oneOf && type.type !== 'array' && type.type !== 'object') return scalarEditor(name, type, true);
    const node = element('div', 'optional');
    let editor = null;
    const toggle = button('Add a value', () => {
      editor = editor ? null : this.#editor(name, type, []);
      setText(toggle, editor ? 'Leave out' : 'Add a value');
      node.replaceChildren(toggle, ...(editor ? [editor.node] : []));
    });
    node.append(toggle);
    return { node, read: () => editor?.read() ?? null, find: (rest) => editor?.find?.(rest) };
  }

  /** No variant is chosen at first, because the first one may contain the type again. */
  #choice(name, variants) {
    const input = select(['Choose …', ...variants.map((each) => each.title ?? each.prefixItems[0].const)]);
    const node = element('div', 'variants');
    let editor = null;
    input.addEventListener('change', () => {
      editor = input.selectedIndex ? this.#editor(name, variants[input.selectedIndex - 1], []) : null;
      node.replaceChildren(input, ...(editor ? [editor.node] : []));
      input.focus();
    });
    node.append(input);
    const read = () => {
      if (!editor) throw new Invalid(`Choose the kind of ${name}.`, input);
      return editor.read();
    };
    return { node, input, read, find: (rest) => editor?.find?.(rest) };
  }

  /** An enum in a sealed type is a pair of the enum's name and the constant. */
  #taggedConstant(name, { prefixItems: [tag, constants] }, path) {
    const editor = this.#editor(name, this.#resolve(constants), path);
    editor.input.ariaLabel = tag.const;
    return { ...editor, read: () => [tag.const, editor.read()] };
  }

  /** Returns an editor of any number of rows, each of which is made by the function. */
  #rows(newRow) {
    const node = element('div', 'elements');
    const rows = [];
    const add = button('Add', () => {
      const row = newRow();
      const frame = element('div', 'element');
      const remove = button('Remove', () => {
        rows.splice(rows.indexOf(row), 1);
        frame.remove();
        add.focus();
      });
      frame.append(row.node, remove);
      rows.push(row);
      add.before(frame);
      frame.querySelector('input, textarea, select, button').focus();
    });
    node.append(add);
    return { node, rows };
  }

  #list(items) {
    const { node, rows } = this.#rows(() => this.#labelled('element', items, []));
    return { node, read: () => rows.map((row) => row.read()), find: ([index, ...rest]) => rows[index]?.find(rest) };
  }

  #map({ propertyNames = { type: 'string' }, additionalProperties }) {
    const schema = { properties: { key: propertyNames, value: additionalProperties }, required: ['key'] };
    const { node, rows } = this.#rows(() => this.fields(schema));
    const read = () => {
      const entries = rows.map((row) => row.read()).map(({ key, value = null }) => [String(key), value]);
      const repeated = entries.findIndex(([key], i) => entries.findIndex(([other]) => other === key) < i);
      if (repeated >= 0) throw new Invalid(`The key “${entries[repeated][0]}” is given twice.`, rows[repeated].node.querySelector('input, textarea, select'));
      return Object.fromEntries(entries);
    };
    return { node, read };
  }
}

const isText = (type) => type.type === 'string' && !type.format && !type.pattern && !type.examples && !type.enum && !type.contentEncoding && !type.maxLength;

function hintOf(type) {
  if (type.type === 'array' && !type.prefixItems) return 'list';
  if (typeof type.additionalProperties === 'object') return 'map';
  if (type.contentEncoding) return 'bytes in Base64';
  if (type.examples) return `such as ${type.examples[0]}`;
  if (type.maxLength) return 'one character';
  return type.title ?? FORMAT_HINTS[type.format] ?? type.format ?? (type.pattern ? 'whole number' : type.type === 'string' ? 'text' : '');
}

function constantEditor(values) {
  const input = select(values.map((value) => String(value ?? '(none)')));
  return { node: input, input, read: () => values[input.selectedIndex] };
}

/** An empty text and no text are different values, so a box tells them apart. Typing ticks the box. */
function optionalText({ input, read }) {
  const node = element('div', 'optional-text');
  const [label, box] = checkbox('given');
  input.addEventListener('input', () => (box.checked = Boolean(input.value)));
  box.addEventListener('change', () => box.checked || (input.value = ''));
  node.append(input, label);
  return { node, input, read: () => (box.checked ? read() : null) };
}

/** A number that JavaScript could round has the type string in the schema, and is never converted. */
function scalarEditor(name, type, isOptional = false) {
  const input = isText(type) ? Object.assign(element('textarea'), { rows: 1 }) : element('input');
  Object.assign(input, { autocomplete: 'off', autocapitalize: 'none', spellcheck: false });
  input.addEventListener('keydown', (event) => {
    if (input.tagName !== 'TEXTAREA' || event.key !== 'Enter' || event.shiftKey || event.isComposing) return;
    event.preventDefault(); // Enter calls, as in the other fields, and Shift+Enter begins a line.
    input.form.requestSubmit();
  });
  const read = () => {
    if (isText(type)) return input.value;
    const text = type.maxLength ? input.value : input.value.trim();
    if (!text && (isOptional || type.contentEncoding)) return isOptional ? null : '';
    if (!text) throw new Invalid(`Fill in ${name}.`, input);
    if (FORMAT_HINTS[type.format] === 'whole number' && !WHOLE.test(text)) throw new Invalid(`${name} must be a whole number.`, input);
    if (type.type === 'number' && /^(NaN|-?Infinity)$/.test(text)) return text;
    if (FORMAT_HINTS[type.format] === 'number' && !DECIMAL.test(text)) throw new Invalid(`${name} must be a number, such as 1.5.`, input);
    if (type.type === 'string') return text;
    if (!Number.isFinite(Number(text))) throw new Invalid(`${name} is too large.`, input);
    return Number(text);
  };
  return { node: input, input, read };
}
