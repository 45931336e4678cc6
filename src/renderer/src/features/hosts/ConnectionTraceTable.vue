<script setup lang="ts">
/**
 * The connection trace of a host: hops from left to right, steps from top to bottom, and a remedy for the failed step.
 */
import { computed } from 'vue'
import { CircleCheck, RotateCw, SquareX, TriangleAlert } from 'lucide-vue-next'
import type { UsedHost } from '#contract/hosts'
import { localize, textOf } from '#core/base'
import { useAccess, useConsole, useFailureFormatter, useToasts } from '../../composables'
import { Button, CopyButton } from '../../ui'
import { labelIn, tr, translate } from '../../ui/i18n'
import { HOST_STEP_LABELS } from './labels'
import { failureOf, reportOf, type Hop, type HostState } from './model'

const props = defineProps<{ host: UsedHost; hops: readonly Hop[]; state: HostState }>()
const access = useAccess()
const client = useConsole()
const describeFailure = useFailureFormatter()
const toasts = useToasts()
const failure = computed(() => {
  const step = failureOf(props.hops)
  // The failed cell already shows the message.
  return step?.code
    ? describeFailure({ code: step.code, ...localize({ message: '', hint: textOf(step, 'hint') ?? '' }) })
    : null
})
const keys = computed(() => failureOf(props.hops)?.keyChange)
/** Steps with no result on any hop are omitted. */
const steps = computed(() =>
  (props.hops[0]?.cells ?? [])
    .map(({ step }, at) => ({ step, at }))
    .filter(({ at }) => props.hops.some(({ cells }) => cells[at]?.state !== 'none')),
)
async function retry(): Promise<void> {
  const { name, sshConfig } = props.host
  const result = await client.call('hosts.retry', { name, ...(sshConfig !== undefined && { sshConfig }) })
  if (!result.ok) toasts.fail(tr`Could not start the connection`, result.error)
}
</script>

<template>
  <div class="parts">
    <table>
      <colgroup>
        <col class="names" />
        <col v-for="{ name } of hops" :key="name" />
      </colgroup>
      <thead>
        <tr>
          <td />
          <th v-for="({ name }, at) of hops" :key="name" scope="col">
            <span class="number">{{ at + 1 }}</span>{{ name }}
          </th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="{ step, at } of steps" :key="step">
          <th scope="row">{{ labelIn(HOST_STEP_LABELS, step) }}</th>
          <td v-for="hop of hops" :key="hop.name" :class="hop.cells[at]?.state">
            <ul>
              <li
                v-for="(said, each) of hop.cells[at]?.said"
                :key="each"
                :class="{ warning: !said.ok && said.code === null && said.hint !== null }"
              >
                <component
                  :is="said.ok ? CircleCheck : said.code === null ? TriangleAlert : SquareX"
                  v-if="said.ok || said.code !== null || said.hint !== null"
                  :size="13"
                  aria-hidden="true"
                />{{
                  said.keyChange
                    ? tr`The host key has changed. Login was not attempted.`
                    : translate(textOf(said, 'text'))
                }}
                <template v-if="said.code === null">{{ translate(textOf(said, 'hint')) }}</template>
              </li>
            </ul>
            <span v-if="hop.cells[at]?.state === 'untried'" class="faint">{{ tr`Not attempted` }}</span>
          </td>
        </tr>
      </tbody>
    </table>
    <dl v-if="keys" class="keys">
      <dt>{{ tr`Presented key` }}</dt>
      <dd class="mono shown">{{ keys.presented }}</dd>
      <dt>{{ tr`Known key` }}</dt>
      <dd class="mono">{{ keys.known }}</dd>
      <dt>{{ tr`Recorded in` }}</dt>
      <dd lang="en">{{ keys.where }}</dd>
    </dl>
    <p v-if="failure" class="todo">
      <b>{{ tr`What to do:` }}</b> {{ failure.hint }}
      <small v-if="failure.detail" lang="en">{{ failure.detail }}</small>
    </p>
    <div class="q-row">
      <Button v-if="state !== 'reached' && access.canAll('operate')" size="s" @press="retry"
        ><template #icon><RotateCw :size="13" aria-hidden="true" /></template
        >{{ state === 'idle' ? tr.context('hosts')`Connect` : tr`Try again` }}</Button
      >
      <CopyButton :text="() => reportOf(hops)" :label="tr`Copy the trace`" />
      <small v-if="host.transport">{{ tr`Connected via ${host.transport}` }}</small>
    </div>
  </div>
</template>

<style scoped>
.parts {
  display: grid;
  gap: var(--space-3);
  overflow-x: auto;
}
table {
  width: 100%;
  border: 1px solid var(--line);
  border-radius: var(--radius-m);
  border-collapse: separate;
  border-spacing: 0;
  background: var(--surface-2);
  table-layout: fixed;
}
th,
td {
  padding: 6px var(--space-3);
  text-align: left;
  vertical-align: top;
  overflow-wrap: anywhere;
}
.names {
  width: 120px;
}
thead th {
  color: var(--text-1);
  font-weight: var(--weight-strong);
  font-size: var(--text-m);
}
tbody th {
  color: var(--text-2);
  font-weight: var(--weight-normal);
}
tbody > tr > * {
  border-top: 1px solid var(--line);
}
tr > :nth-child(n + 2) {
  border-left: 1px solid var(--line);
}
.number {
  display: inline-grid;
  place-items: center;
  width: 18px;
  height: 18px;
  margin-right: 6px;
  border: 1.5px solid var(--line-control);
  border-radius: 50%;
  font-size: var(--text-s);
}
td li {
  position: relative;
  padding-left: 20px;
  color: var(--text-2);
}
li svg {
  position: absolute;
  top: 3px;
  left: 0;
  color: var(--state-ok);
}
.warning svg {
  color: var(--state-risk);
}
.failed {
  background: var(--state-lost-soft);
}
.failed li {
  color: var(--state-lost);
  font-weight: var(--weight-medium);
}
.failed svg {
  color: inherit;
}
.keys {
  display: grid;
  grid-template-columns: 120px minmax(0, 1fr);
  align-items: baseline;
  row-gap: var(--space-2);
  margin: 0;
  padding: var(--space-3);
  border: 1px solid var(--line);
  border-radius: var(--radius-m);
  background: var(--surface-2);
  overflow-wrap: anywhere;
}
.keys dt {
  color: var(--text-2);
}
.keys .mono {
  font-size: var(--text-l);
}
.shown {
  color: var(--state-lost);
}
</style>
