<script setup lang="ts">
/** The parsed connection target, as editable fields. */
import { computed, shallowRef, useId, watch } from 'vue'
import { plaintextOptionsOf, takesAddressMap, type EngineDescription, type TargetField } from '#contract/engines'
import type { UsedHost } from '#contract/hosts'
import { KUBERNETES_SCHEME } from '#core/base'
import { useConsole, useRequest, useStream, useSystem } from '../../composables'
import PathInput from '../../components/editing/PathInput.vue'
import { Button, Checkbox, Field, Select, TextInput } from '../../ui'
import { labelIn, locale, tr } from '../../ui/i18n'
import { ATTACH_SECRET_LABELS, ATTACH_SECURITY_LABELS, attachErrorLabels } from './labels'
import { isThroughSsh, needsKubeconfig, optionsOf, plaintextOptionFor, type AttachForm, type FormErrors } from './model'
import PemField from './PemField.vue'

const form = defineModel<AttachForm>({ required: true })
const props = defineProps<{
  engines: readonly EngineDescription[]
  isEngineFixed: boolean
  engineNote: string | undefined
  store: string | undefined
  errors: FormErrors
}>()
const SECURITIES = ['offered', 'plain', 'full', 'ca', 'none'] as const
const system = useSystem()
const engine = computed(() => props.engines.find(({ id }) => id === form.value.engine))
const acceptsField = (field: TargetField): boolean => engine.value?.fields.includes(field) ?? true
/** For an engine that manages databases, the options apply to the database login. */
const options = computed(() =>
  engine.value?.takesDbAuth && form.value.dbUser.trim() === '' ? [] : optionsOf(form.value, engine.value),
)
const switches = computed(() => options.value.filter(({ name, checked }) => checked && name !== plaintext.value?.name))
/** The option that rules out TLS, if the engine otherwise gets it where offered. */
const plaintext = computed(() => engine.value && plaintextOptionFor(engine.value))
const securities = computed(() => SECURITIES.filter((each) => each !== 'offered' || plaintext.value))
const security = computed<(typeof SECURITIES)[number]>({
  get() {
    const isStated = Object.keys(plaintextOptionsOf(form.value.options)).length > 0
    return form.value.security === 'plain' && plaintext.value && !isStated ? 'offered' : form.value.security
  },
  set(chosen) {
    form.value.security = chosen === 'offered' ? 'plain' : chosen
    if (plaintext.value) form.value.options[plaintext.value.name] = chosen === 'plain' ? plaintext.value.value : ''
  },
})
const errorOf = (field: keyof FormErrors): string | null => {
  const error = props.errors[field]
  return error ? labelIn(attachErrorLabels(error.text ?? ''), error.key) : null
}

/** Emptying the field does not fold it away. */
const isMapOpen = computed<boolean>((wasOpen) => wasOpen === true || form.value.addressMap !== '')
const hostsId = useId()
const configured = shallowRef<readonly string[]>([])
const used = shallowRef<readonly UsedHost[]>([])
const client = useConsole()
void client.call('hosts.list', {}).then((listed) => {
  if (listed.ok) configured.value = listed.value.map(({ name }) => name)
})
useStream('hosts.used', {}, (all) => (used.value = all))
const contextsId = useId()
const contextsRequest = useRequest((signal: AbortSignal, kubeconfig: string) =>
  client.call('engines.contexts', kubeconfig === '' ? {} : { kubeconfig }, { signal }),
)
watch(
  () => needsKubeconfig(form.value) && form.value.kubeconfig.trim(),
  (kubeconfig) => void (kubeconfig !== false && contextsRequest.run(kubeconfig)),
  { immediate: true },
)
const contexts = computed(() => contextsRequest.value.value ?? [])
const hosts = computed(() => [
  ...new Set([...used.value.map(({ name }) => name), ...configured.value]),
  ...(contexts.value.length === 0 ? [''] : contexts.value).map((name) => `${KUBERNETES_SCHEME}${name}`),
])
/** Sets the SSH host. A host that a cluster already uses also sets its SSH configuration. */
function setViaHost(via: string): void {
  const known = used.value.find(({ name }) => name === via)
  Object.assign(form.value, { via }, known && { sshConfig: known.sshConfig ?? '' })
}
</script>

<template>
  <div class="fields">
    <Field :label="tr`Engine`" :hint="engineNote">
      <Select
        v-model="form.engine"
        :disabled="isEngineFixed"
        :options="[{ value: '', text: tr`Auto-detect` }, ...engines.map(({ id, name }) => ({ value: id, text: name }))]"
      />
    </Field>
    <Field v-if="!engine?.addressOption" :label="tr`Transport`"
      ><Select
        v-model="security"
        :options="securities.map((value) => ({ value, text: labelIn(ATTACH_SECURITY_LABELS, value) }))"
    /></Field>
    <Field
      v-if="!engine?.addressOption"
      class="wide"
      :label="tr`Endpoints`"
      :hint="
        store
          ? tr`If empty, members are discovered from ${store}.`
          : engine && !engine.forgetsMembers
            ? tr`One member is enough. Separate several with commas.`
            : tr`Separate members with commas. List them all: some may not be discovered.`
      "
      :error="errorOf('endpoints')"
    >
      <TextInput
        v-model="form.endpoints"
        mono
        :placeholder="engine?.defaultSocket ?? `host:${engine?.defaultPort ?? 'port'}`"
      />
    </Field>
    <Field v-if="acceptsField('user')" :label="tr.context('attach')`User`" :error="errorOf('user')"
      ><TextInput v-model="form.user" :placeholder="engine?.defaultUser" :maxlength="256"
    /></Field>
    <div v-if="acceptsField('password') && form.isPasswordHeld" class="held">
      <span>{{
        engine?.tokenVariable ? tr`The pasted token will be used.` : tr`The pasted password will be used.`
      }}</span><Button size="s" @press="form.isPasswordHeld = false">{{ tr`Enter another` }}</Button>
    </div>
    <Field v-else-if="acceptsField('password')" :label="engine?.tokenVariable ? tr`Token` : tr`Password`"
      ><TextInput v-model="form.password" type="password" autocomplete="new-password" :maxlength="4096"
    /></Field>
    <Field v-if="engine?.secondPassword" :label="engine.secondPassword[locale]">
      <TextInput v-model="form.secondPassword" type="password" autocomplete="new-password" :maxlength="4096" />
    </Field>
    <template v-if="engine?.takesDbAuth">
      <Field
        class="first"
        :label="tr`Database user`"
        :hint="tr`Optional. If set, each member’s database is queried too.`"
        :error="errorOf('dbUser')"
      >
        <TextInput v-model="form.dbUser" :maxlength="256" />
      </Field>
      <Field :label="tr`Database password`">
        <TextInput v-model="form.dbPassword" type="password" autocomplete="new-password" :maxlength="4096" />
      </Field>
    </template>
    <Field
      v-for="option of options.filter(({ checked }) => !checked)"
      :key="option.name"
      :label="option.label[locale]"
      :error="option.name === engine?.addressOption ? errorOf('context') : null"
    >
      <TextInput
        :list="option.name === engine?.addressOption ? contextsId : undefined"
        :model-value="form.options[option.name] ?? ''"
        mono
        :placeholder="option.usual"
        :maxlength="256"
        @update:model-value="form.options[option.name] = $event"
      />
    </Field>
    <datalist :id="contextsId"><option v-for="name of contexts" :key="name" :value="name" /></datalist>
    <template v-if="form.security !== 'plain' && !engine?.addressOption">
      <PemField
        v-model="form.ca"
        class="wide"
        :label="tr`Certificate authority`"
        :hint="tr`PEM or a file path. Leave empty to use the system trust store.`"
        :error="errorOf('ca')"
      />
      <PemField
        v-if="acceptsField('certificate')"
        v-model="form.certificate"
        :label="tr`Client certificate`"
        :hint="tr`PEM or a file path`"
        :error="errorOf('certificate')"
      />
      <PemField
        v-if="acceptsField('key')"
        v-model="form.key"
        :label="tr`Client key`"
        :hint="tr`PEM or a file path`"
        :error="errorOf('key')"
      />
      <Field
        v-if="acceptsField('serverName') && form.security === 'full'"
        class="wide"
        :label="tr`Server name`"
        :hint="tr`Only needed if the certificate is issued for another host name`"
        ><TextInput v-model="form.serverName" mono :maxlength="253"
      /></Field>
    </template>
    <Field
      class="first"
      :label="tr`Through host`"
      :hint="tr`An SSH host, or k8s://CONTEXT/NAMESPACE. Quorate can also discover the engines there.`"
    >
      <TextInput
        :model-value="form.via"
        mono
        :list="hostsId"
        :placeholder="tr`direct`"
        :maxlength="1024"
        @update:model-value="setViaHost"
      />
      <datalist :id="hostsId"><option v-for="name of hosts" :key="name" :value="name" /></datalist>
    </Field>
    <Field
      v-if="isThroughSsh(form)"
      :label="tr`Custom SSH configuration`"
      :hint="tr`Same as ssh -F. The path is saved with the cluster.`"
      ><PathInput v-model="form.sshConfig" :maxlength="1024"
    /></Field>
    <Field
      v-if="needsKubeconfig(form)"
      :label="tr`Kubeconfig`"
      :hint="tr`A file path. Leave empty to use KUBECONFIG or ~/.kube/config.`"
      ><PathInput v-model="form.kubeconfig" :maxlength="4096"
    /></Field>
    <details v-if="takesAddressMap(form)" class="wide" :open="isMapOpen">
      <summary>{{ tr`Members in containers or behind NAT` }}</summary>
      <Field
        :label="tr`Address map`"
        :hint="
          tr`One line per member: the address that it announces, “=”, and the address that is reachable from here.`
        "
        :error="errorOf('addressMap')"
      >
        <TextInput v-model="form.addressMap" mono :rows="3" placeholder="db2:5432=localhost:5433" />
      </Field>
    </details>
    <details v-if="switches.length > 0" class="wide" :open="switches.some(({ name }) => name in form.options)">
      <summary>{{ tr`Advanced options` }}</summary>
      <Checkbox
        v-for="{ name, label, checked = '' } of switches"
        :key="name"
        :model-value="form.options[name] === checked"
        :label="label[locale]"
        @update:model-value="form.options[name] = $event ? checked : ''"
      />
    </details>
    <p
      v-if="form.isPasswordHeld || form.password !== '' || form.dbPassword !== '' || form.key.includes('-----')"
      class="faint wide"
    >
      {{ labelIn(ATTACH_SECRET_LABELS, system.status?.secretStore ?? 'memory-only') }}
    </p>
    <slot />
  </div>
</template>

<style scoped>
.fields {
  display: grid;
  grid-template-columns: repeat(2, minmax(0, 1fr));
  gap: var(--space-3);
  align-items: start;
}
.wide {
  grid-column: 1 / -1;
}
.first {
  grid-column-start: 1;
}
.held {
  display: flex;
  align-items: center;
  justify-content: space-between;
  gap: var(--space-2);
  align-self: end;
  min-height: var(--control-m);
}
.held > button {
  flex: none;
}
@media (max-width: 560px) {
  .fields {
    grid-template-columns: minmax(0, 1fr);
  }
}
</style>
