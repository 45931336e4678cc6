<script setup lang="ts">
/** Adds a route to a cluster or a service. */
import { computed, reactive, ref, shallowRef } from 'vue'
import { parseLagLimit, type DiscoveryName } from '#contract/discovery'
import { isIdentity } from '#contract/mesh'
import { isRouteName, parseListen, parseSplit, ROUTE_LIMITS, type Route } from '#contract/routes'
import { SERVICE_ROLES } from '#core/observe'
import FormDialog from '#renderer/components/editing/FormDialog.vue'
import PathInput from '#renderer/components/editing/PathInput.vue'
import { useClusters, useConsole } from '#renderer/composables'
import { ROUTE_ROLE_LABELS } from '#renderer/composables/labels/routes'
import { Checkbox, Field, Select, TextInput } from '#renderer/ui'
import { labelIn, tr } from '#renderer/ui/i18n'
import { FORM_ROLE_LABELS, ROUTE_RULE_LABELS } from './labels'

const MESH_ROLES = ['none', 'serve', 'call'] as const

const emit = defineEmits<{ added: []; close: [] }>()
const client = useConsole()
const clusters = useClusters()

const [names, label] = [shallowRef<readonly DiscoveryName[]>([]), ref('')]
void client.call('discovery.names', {}).then((listed) => {
  names.value = listed.ok ? listed.value : []
  const running = names.value.filter(({ clusterId }) => !clusters.byId(clusterId ?? '')?.paused)
  const attached = running.find(({ clusterId }) => clusters.byId(clusterId ?? '')?.isManaged === false)
  label.value = (attached ?? running[0])?.label ?? ''
})
const subject = computed(() => names.value.find((each) => each.label === label.value))
const to = ref<Route['to']>('primary')
const texts = reactive({ listen: '', name: '', group: '', maxLag: '', split: '', host: '', sshConfig: '' })
const switches = reactive({ fallback: false, http: false, check: true, copyKey: false })
const mesh = reactive<{ role: (typeof MESH_ROLES)[number]; identity: string; callee: string }>({
  role: 'none',
  identity: '',
  callee: '',
})
const meshRoles = computed(() => MESH_ROLES.map((value) => ({ value, text: labelIn(FORM_ROLE_LABELS, value) })))
const isCalling = computed(() => mesh.role === 'call')
const isService = computed(() => isCalling.value || subject.value?.clusterId === null)
const subjects = computed(() => names.value.map((each) => ({ value: each.label, text: each.name })))
const roles = computed(() => SERVICE_ROLES.map((value) => ({ value, text: labelIn(ROUTE_ROLE_LABELS, value) })))

/** The fields that are shown and filled in. */
const given = computed((): Partial<typeof texts> => {
  const hidden = [
    isService.value && !isCalling.value ? '' : 'split',
    isService.value || to.value === 'primary' ? 'maxLag' : '',
    subject.value?.needsGroup && !isCalling.value ? '' : 'group',
    texts.host.trim() === '' ? 'sshConfig' : '',
  ]
  const entries = Object.entries(texts).map(([key, text]) => [key, text.trim()] as const)
  return Object.fromEntries(entries.filter(([key, text]) => text !== '' && !hidden.includes(key)))
})
const wasSubmitted = ref(false)
const problems = computed(() => {
  const { listen = '', name, maxLag, split } = given.value
  return {
    subject: !isCalling.value && subject.value === undefined,
    callee: isCalling.value && !isIdentity(mesh.callee.trim()),
    identity: mesh.role !== 'none' && !isIdentity(mesh.identity.trim()),
    listen: parseListen(listen) === null,
    name: name !== undefined && !isRouteName(name),
    maxLag: maxLag !== undefined && !parseLagLimit(maxLag).ok,
    split: split !== undefined && parseSplit(split) === null,
  }
})
const errorOf = (field: keyof typeof problems.value): string | null =>
  wasSubmitted.value && problems.value[field]
    ? field === 'callee' || field === 'identity'
      ? tr`Use up to 63 letters, digits or dashes, with no dash at the start or end.`
      : labelIn(ROUTE_RULE_LABELS, field)
    : null

function send(signal: AbortSignal) {
  wasSubmitted.value = true
  if (Object.values(problems.value).some(Boolean)) return null
  const { listen = '', split = '', ...others } = given.value
  const [clusterId, shares] = [subject.value?.clusterId ?? null, parseSplit(split)]
  const route = {
    ...others,
    listen,
    clusterId,
    ...(clusterId === null ? { service: label.value, to: 'any' as const } : { to: to.value }),
    ...(mesh.role === 'serve' && { serveAs: mesh.identity.trim() }),
    ...(isCalling.value && {
      callAs: mesh.identity.trim(),
      clusterId: null,
      service: mesh.callee.trim(),
      to: 'any' as const,
    }),
    ...(shares && { split: shares }),
    ...(!isService.value && to.value === 'replica' && switches.fallback && { fallback: true }),
    ...(switches.http && { http: true }),
    ...(switches.copyKey && texts.host !== '' && { copyKey: true }),
    ...(!switches.check && { check: false }),
  }
  return client.call('routes.add', route, { signal, timeoutMs: ROUTE_LIMITS.changeTimeoutMs })
}
</script>

<template>
  <FormDialog
    :width-px="600"
    :title="tr`Add a route`"
    :action="tr`Add`"
    :send="send"
    @done="emit('added')"
    @close="emit('close')"
  >
    <div class="q-columns">
      <Field v-if="isCalling" :label="tr`Identity to call`" :error="errorOf('callee')"
        ><TextInput v-model="mesh.callee" mono
      /></Field>
      <Field v-else :label="tr`Cluster or service`" :error="errorOf('subject')"
        ><Select v-model="label" :options="subjects"
      /></Field>
      <Field v-if="!isService" :label="tr`Routes to`"><Select v-model="to" :options="roles" /></Field>
    </div>
    <div class="q-columns">
      <Field :label="tr`Listens on`" :error="errorOf('listen')"
        ><TextInput v-model="texts.listen" mono placeholder="127.0.0.1:6432"
      /></Field>
      <Field :label="tr`Name (optional)`" :error="errorOf('name')"><TextInput v-model="texts.name" mono /></Field>
    </div>
    <Field v-if="isService && !isCalling" :label="tr`Percent by tag (optional)`" :error="errorOf('split')"
      ><TextInput v-model="texts.split" mono placeholder="v2=5"
    /></Field>
    <Field v-else-if="!isService && to !== 'primary'" :label="tr`Lag limit (optional)`" :error="errorOf('maxLag')"
      ><TextInput v-model="texts.maxLag" mono placeholder="5s"
    /></Field>
    <Checkbox
      v-if="!isService && to === 'replica'"
      v-model="switches.fallback"
      :label="tr`Use the primary while no replica qualifies`"
    />
    <Field :label="tr`SSH host (optional)`" :hint="tr`Where HAProxy runs. Default: the console's machine.`"
      ><TextInput v-model="texts.host" mono
    /></Field>
    <Field
      v-if="texts.host.trim() !== ''"
      :label="tr`Custom SSH configuration`"
      :hint="tr`Same as ssh -F. The path is saved with the cluster.`"
      ><PathInput v-model="texts.sshConfig" :maxlength="1024"
    /></Field>
    <Field
      v-if="subject?.needsGroup && !isCalling"
      :label="tr.context('routes')`Group`"
      :hint="tr`The shard, queue or stream to route to, if the cluster has several groups.`"
      ><TextInput v-model="texts.group" mono
    /></Field>
    <div class="q-columns">
      <Field :label="tr`Mesh`"><Select v-model="mesh.role" :options="meshRoles" /></Field>
      <Field v-if="mesh.role !== 'none'" :label="tr`The route’s identity`" :error="errorOf('identity')"
        ><TextInput v-model="mesh.identity" mono
      /></Field>
    </div>
    <Checkbox v-model="switches.http" :label="tr`Balance HTTP requests instead of TCP connections`" />
    <Checkbox v-model="switches.check" :label="tr`Let HAProxy check the members itself`" />
    <Checkbox
      v-if="!isService && texts.host !== ''"
      v-model="switches.copyKey"
      :label="tr`Copy the cluster's client key to that host, if the checks need one`"
    />
  </FormDialog>
</template>
