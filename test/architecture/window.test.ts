/** The window has one form, one table and named layouts. See src/renderer/src/ui/README.md. */
import { expect, it } from 'vitest'
import { RESOURCES } from '#console/resources'
import { stemOf } from '#contract/resources'
import { ANY_REQUEST } from '#main/config/fields'
import { jsonSchemaOf } from '#main/config/json-schema'
import type { Schema } from '../../src/renderer/src/components/editing/form'
import { FIELD_LABELS } from '../../src/renderer/src/components/editing/field-labels'
import { LAYOUTS } from '../../src/renderer/src/components/editing/layout'
import { read, under } from './project'

const components = under('src/renderer/src', /\.vue$/).map(({ name }) => ({
  name: name.replace(/^src\/renderer\/src\/(features\/|components\/)?|\.vue$/g, ''),
  text: read(name),
}))
const matching = (pattern: RegExp, allowed: readonly string[]): string[] =>
  components.filter(({ name, text }) => pattern.test(text) && !allowed.includes(name)).map(({ name }) => name)

it('a dialog that sends a form is a FormDialog', () => {
  const prompts = ['HostKey', 'HostKeys', 'Secret', 'SshCommands'].map((name) => `app/prompts/${name}Dialog`)
  // These plan first, and stay open for what follows.
  const plans = ['maintenance/StartDialog', 'operations/ApprovalDialog']
  const others = ['editing/FormDialog', 'gallery/GalleryControls']
  expect(
    matching(/<Dialog\b[^]*(<form\b|variant="primary"|@enter=)[^]*<\/Dialog>/, [...prompts, ...plans, ...others]),
  ).toEqual([])
})

it('a list with columns is a DataTable', () => {
  const matrices = [
    'consensus/MatrixTable',
    'health/ValueTable',
    'health/parameters/Page',
    'hosts/ConnectionTraceTable',
    'managed/PlanDialog',
    'readiness/FindingDetails',
    'replication/PairMatrix',
    'shards/GroupsTable',
    'simulation/LogColumns',
    'simulator/compare/ProtocolComparison',
  ]
  const drawings = [
    'conflicts/ConflictTimeline',
    'replication/StageTable',
    'theory/pictures/Quantum',
    'theory/pictures/Sheet',
  ]
  // Their rows unfold, come in groups or pages, or are a form.
  const nested = ['hosts/Page', 'overview/OverviewTable', 'services/Page', 'create/HostFields']
  expect(matching(/<table\b/, ['ui/DataTable', ...matrices, ...drawings, ...nested])).toEqual([])
})

it('a form leaves its layout to the named ones', () =>
  expect(matching(/<FormDialog\b[^]*\n(form|\.fields|\.buttons|\.pair)[ ,]/, [])).toEqual([]))

/** Returns each key below a schema, with the key of its parent. */
function keysOf(schema: Schema, parent: string, skipped: readonly string[]): [parent: string, key: string][] {
  const { properties = {}, anyOf = [], oneOf = [], items, additionalProperties } = schema
  return [
    ...Object.entries(properties).flatMap(([key, each]): [string, string][] =>
      skipped.includes(key) ? [] : [[parent, stemOf(key)], ...keysOf(each, key, skipped)],
    ),
    ...[...anyOf, ...oneOf, items, additionalProperties].flatMap((each) =>
      typeof each === 'object' ? keysOf(each, parent, skipped) : [],
    ),
  ]
}

/** They have editors of their own, which are not generated. */
const WITHOUT_FORM = ['rule', 'silence', 'acceptance']

it.each(RESOURCES.filter(({ kind }) => !WITHOUT_FORM.includes(kind)))(
  'every field of a $kind has a label',
  (resource) => {
    const skipped = ['enabled', ...(LAYOUTS[resource.kind]?.elsewhere ?? [])]
    const keys = keysOf(jsonSchemaOf(resource.schema(ANY_REQUEST), true), '', skipped)
    expect(keys.length).toBeGreaterThan(1)
    expect(
      keys.filter(([parent, key]) => ![parent, resource.kind, 'any'].some((scope) => FIELD_LABELS[scope]?.[key])),
    ).toEqual([])
  },
)
