<script setup lang="ts">
/** Configures the Prometheus server that scrapes a cluster's members, and shows the data it has for each member. */
import { computed, reactive, ref, watch } from 'vue'
import type { ClusterInfo } from '#contract/clusters'
import { LABEL_SELECTOR, PROMETHEUS_URL, type PrometheusMemberMatch } from '#contract/prometheus'
import { diff } from '#core/base'
import FormDialog from '../../components/editing/FormDialog.vue'
import { useConsole, useFailureFormatter, useFormat, useRequest, useSystem } from '../../composables'
import { usePrometheusSources } from '../../composables/charts/prometheus-sources'
import { Button, ConfirmDialog, FailureNotice, Field, Notice, Switch, TextInput } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import { PROMETHEUS_SECRET_LABELS } from './labels'

const props = defineProps<{ cluster: ClusterInfo }>()
const emit = defineEmits<{ close: [] }>()
const EXAMPLES = { url: 'http://127.0.0.1:9090', selector: 'namespace="shop"' }
const client = useConsole()
const system = useSystem()
const format = useFormat()
const formatFailure = useFailureFormatter()
const clusterId = props.cluster.id
const sources = usePrometheusSources()
const configured = sources.of(clusterId)
const form = reactive({
  url: configured?.url ?? '',
  selector: configured?.selector ?? '',
  isThroughHost: configured?.isThroughHost ?? false,
  user: configured?.user ?? '',
  ca: configured?.ca ?? '',
  tenant: configured?.tenant ?? '',
  secret: '',
})
const via = ref<string>()
void client.call('engines.target', { clusterId }).then((targetResult) => {
  via.value = targetResult.ok ? targetResult.value.target.via : undefined
  if (configured === null && via.value !== undefined) form.isThroughHost = true
})

const source = computed(() => ({
  url: form.url.trim(),
  selector: form.selector.trim(),
  isThroughHost: form.isThroughHost,
  user: form.user.trim(),
  ca: form.ca.trim(),
  ...(form.tenant.trim() !== '' && { tenant: form.tenant.trim() }),
}))
/** The console reuses its stored secret only for the same server and user. */
const hasStoredSecret = computed(
  () =>
    (configured?.secretHeld === 'kept' || configured?.secretHeld === 'memory') &&
    (['url', 'user', 'isThroughHost', 'ca'] as const).every((field) => configured[field] === source.value[field]),
)
const secretHint = computed(() =>
  hasStoredSecret.value
    ? 'held'
    : configured?.secretHeld === 'missing'
      ? 'missing'
      : system.status?.secretStore === 'system'
        ? 'kept'
        : 'memory',
)
const input = () => ({
  clusterId,
  source: source.value,
  secret: form.secret === '' && hasStoredSecret.value ? null : form.secret,
})
const wasSubmitted = ref(false)
const invalid = computed(() => ({
  url: !PROMETHEUS_URL.test(source.value.url),
  selector: !LABEL_SELECTOR.test(source.value.selector),
}))

const check = useRequest((signal) => client.call('prometheus.check', input(), { signal }))
watch(form, () => {
  check.cancel()
  check.value.value = null
})
function validate(): boolean {
  wasSubmitted.value = true
  return !invalid.value.url && !invalid.value.selector
}
const isErasing = ref(false)
const isStale = ref(false)
/** The form replaces every field, so it would undo what somebody else has changed. */
function isCurrent(): boolean {
  isStale.value = diff(configured, sources.of(clusterId)) !== undefined
  return !isStale.value
}
const save = () => (isCurrent() && validate() ? client.call('prometheus.set', input()) : null)
function remove() {
  isErasing.value = false
  return isCurrent() ? client.call('prometheus.remove', { clusterId }) : null
}
function describeMember({ instances, isAmbiguous, sinceMs, metrics }: PrometheusMemberMatch): string {
  if (sinceMs === null) return tr`Prometheus has no data for this member. Check its targets and the selector.`
  return isAmbiguous
    ? tr`Several targets match this member: ${instances.join(', ')}. Add a selector that picks one.`
    : tr`Found in Prometheus as ${instances.join(', ')}, with data since ${format.value.dateTime(sinceMs)}. Metrics: ${metrics.length}.`
}
const selectorRule = computed(() => tr`Use label="value"; separate several with commas.`)
</script>

<template>
  <FormDialog
    :width-px="600"
    :title="tr`History of ${cluster.name} from Prometheus`"
    :description="
      tr`If a Prometheus server scrapes the members, charts can show its data for periods that Quorate did not record.`
    "
    :action="tr`Save`"
    :send="save"
    @close="emit('close')"
  >
    <Field
      :label="tr`Prometheus URL`"
      :error="wasSubmitted && invalid.url ? tr`Enter an http or https URL without a password or query string.` : ''"
      ><TextInput v-model="form.url" mono :placeholder="EXAMPLES.url"
    /></Field>
    <Field v-if="via !== undefined" inline :label="tr`Connect through ${via}`"
      ><Switch v-model="form.isThroughHost"
    /></Field>
    <Field
      v-if="/^https/i.test(source.url)"
      :label="tr`Certificate authority`"
      :hint="tr`Path to a PEM file. Leave empty to use the system trust store.`"
      ><TextInput v-model="form.ca" mono
    /></Field>
    <Field
      :label="tr`Label selector`"
      :hint="tr`Only needed if members of other clusters have the same names.`"
      :error="wasSubmitted && invalid.selector ? selectorRule : ''"
    >
      <TextInput v-model="form.selector" mono :maxlength="1000" :placeholder="EXAMPLES.selector" />
    </Field>
    <Field :label="tr`Tenant (Mimir, Cortex)`"><TextInput v-model="form.tenant" mono /></Field>
    <div class="q-columns">
      <Field :label="tr`User`" :hint="tr`Leave empty for a bearer token or no authentication.`"
        ><TextInput v-model="form.user" autocomplete="off"
      /></Field>
      <Field
        :label="source.user === '' ? tr`Token` : tr`Password`"
        :hint="labelIn(PROMETHEUS_SECRET_LABELS, secretHint)"
        ><TextInput v-model="form.secret" type="password" autocomplete="off"
      /></Field>
    </div>
    <Notice v-if="isStale" severity="warning" :title="tr`The item has changed since it was read.`">{{
      tr`Reload the item, and repeat the change.`
    }}</Notice>
    <FailureNotice v-else-if="check.failure.value" :words="formatFailure(check.failure.value)" />
    <dl v-else-if="check.value.value" class="q-facts" role="status">
      <template v-for="(member, at) of check.value.value" :key="at"
        ><dt>{{ member.name }}</dt>
        <dd :title="member.metrics.join(', ')">{{ describeMember(member) }}</dd></template
      >
    </dl>
    <template #buttons="{ run }">
      <Button v-if="configured" @press="isErasing = true">{{ tr`Remove data source` }}</Button>
      <Button :busy="check.busy.value" @press="validate() && check.run()">{{ tr`Check` }}</Button>
      <ConfirmDialog
        v-model:open="isErasing"
        :title="tr`Remove data source`"
        :description="tr`Quorate cannot restore the secret. You would have to enter it again.`"
        :confirm="tr`Remove data source`"
        @confirm="run(remove)"
      />
    </template>
  </FormDialog>
</template>
