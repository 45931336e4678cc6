<script setup lang="ts">
/** The values, fix and source of a finding, and its acceptance. */
import { computed, nextTick, ref, useTemplateRef } from 'vue'
import { useRouter } from 'vue-router'
import { remedyOf, type ReviewedFinding } from '#contract/readiness'
import ApplySettingsButton from '../../components/operations/ApplySettingsButton.vue'
import CommandText from '../../components/operations/CommandText.vue'
import {
  useAccess,
  useClusters,
  useConsole,
  useDerivation,
  useFailureFormatter,
  useFormat,
  useOperations,
  useRequest,
} from '../../composables'
import { Button, CopyButton, FailureNotice, TextInput } from '../../ui'
import { tr, translate } from '../../ui/i18n'

const props = defineProps<{ clusterId: string; finding: ReviewedFinding }>()
const emit = defineEmits<{ changed: [] }>()
const client = useConsole()
const router = useRouter()
const access = useAccess()
const clusters = useClusters()
const describeFailure = useFailureFormatter()
const derivation = useDerivation(() => props.clusterId)
const cluster = computed(() => clusters.byId(props.clusterId))
const remedy = computed(() => remedyOf(props.finding))
const operations = useOperations()
const names = computed(() => [...new Set(props.finding.values.map(({ name }) => name))])
const byMember = computed(() => Map.groupBy(props.finding.values, ({ member }) => member))
const format = useFormat()
/** Values are stored as text, and times among them in ISO 8601. */
const valueText = (value: string | null | undefined): string =>
  value && /^\d{4}-.{5}T.+Z$/.test(value) && Date.parse(value)
    ? format.value.dateTime(Date.parse(value))
    : (value ?? '–')
const hasOrigins = computed(() => props.finding.values.some(({ origin }) => origin))
const member = computed(
  () => derivation.value?.topology.nodes.find(({ name }) => name === props.finding.members[0])?.id,
)
const compare = (): void => void router.push({ name: 'parameters', params: { clusterId: props.clusterId } })

/** Null until the user is asked for it. */
const reason = ref<string | null>(null)
const input = useTemplateRef<{ focus(): void }>('input')
async function ask(): Promise<void> {
  reason.value = ''
  await nextTick()
  input.value?.focus()
}
const { run, busy, failure } = useRequest((signal) => {
  const [kind, { code, fingerprint, accepted }] = ['acceptance', props.finding]
  const spec = { cluster: cluster.value?.name, code, fingerprint, reason: reason.value }
  return accepted
    ? client.call('resources.remove', { kind, name: accepted.id }, { signal })
    : client.call('resources.add', { kind, spec }, { signal })
})
async function toggle(): Promise<void> {
  if (reason.value?.trim() === '' || !(await run())?.ok) return
  reason.value = null
  emit('changed')
}
</script>

<template>
  <div class="sides">
    <table v-if="names.length > 0" class="q-grid">
      <thead>
        <tr>
          <th scope="col">{{ tr.context('readiness')`Member` }}</th>
          <th v-for="name of names" :key="name" scope="col" translate="no">{{ name }}</th>
          <th v-if="hasOrigins" scope="col">{{ tr`Set in` }}</th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="[owner, values] of byMember" :key="owner" :class="{ faulty: finding.members.includes(owner) }">
          <th scope="row">{{ owner || cluster?.name }}</th>
          <td v-for="name of names" :key="name">
            <code>{{ valueText(values.find((each) => each.name === name)?.value) }}</code>
          </td>
          <td v-if="hasOrigins" class="faint" translate="no">{{ values[0]?.origin }}</td>
        </tr>
      </tbody>
    </table>
    <div class="fix">
      <p class="q-toolbar">
        <b>{{ remedy.hasCommand ? tr`Fix` : tr`Advice` }}</b> <small>{{ finding.code }}</small>
        <a v-if="finding.source?.startsWith('https://')" :href="finding.source" target="_blank" rel="noreferrer">{{
          tr`Documentation`
        }}</a>
      </p>
      <CommandText v-if="remedy.hasCommand" :command="translate(remedy.text)" />
      <p v-else class="advice">{{ translate(remedy.text) || tr`No command is available for this finding.` }}</p>
      <div v-if="reason === null" class="q-toolbar">
        <ApplySettingsButton
          v-if="finding.plan?.verb === 'set'"
          primary
          :cluster-id="clusterId"
          :settings="finding.plan.input.settings"
        />
        <Button
          v-else-if="finding.plan && access.can('operate', clusterId)"
          size="s"
          variant="primary"
          @press="operations.plan(clusterId, finding.plan.verb, finding.plan.input)"
          >{{ tr`Restart all members…` }}</Button
        >
        <CopyButton v-if="remedy.hasCommand" :text="translate(remedy.text)" :label="tr`Copy fix`" />
        <Button size="s" v-if="member && finding.source" @press="compare">{{ tr`Compare parameters` }}</Button>
        <Button
          size="s"
          v-if="access.can('operate', clusterId) && !cluster?.site"
          :busy="busy"
          @press="finding.accepted ? toggle() : ask()"
          >{{ finding.accepted ? tr`Reopen` : tr`Accept with a reason…` }}</Button
        >
      </div>
      <div v-else class="q-toolbar" @keydown.esc.stop="reason = null">
        <TextInput
          ref="input"
          v-model="reason"
          :label="tr`Why is this intentional?`"
          :placeholder="tr`Why is this intentional?`"
          :maxlength="500"
          @enter="toggle"
        />
        <Button variant="primary" :busy="busy" :disabled="reason.trim() === ''" @press="toggle">{{
          tr`Accept`
        }}</Button>
        <Button @press="reason = null">{{ tr`Cancel` }}</Button>
      </div>
      <FailureNotice v-if="failure" :words="describeFailure(failure)" />
    </div>
  </div>
</template>

<style scoped>
.sides {
  display: grid;
  grid-template-columns: repeat(auto-fit, minmax(min(380px, 100%), 1fr));
  align-items: start;
  gap: var(--space-3) var(--space-6);
}
table {
  border: 1px solid var(--line);
}
.faulty :is(th, code) {
  font-weight: var(--weight-strong);
}
.fix {
  display: grid;
  gap: var(--space-2);
}
.advice {
  white-space: pre-line;
  overflow-wrap: anywhere;
}
a {
  margin-left: auto;
}
</style>
