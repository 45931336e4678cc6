<script setup lang="ts">
/** The parsed connection target, as editable fields. */
import { computed, shallowRef, useId, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { plaintextOptionsOf, takesAddressMap, type EngineDescription, type TargetField } from '#contract/engines'
import type { UsedHost } from '#contract/hosts'
import { KUBERNETES_SCHEME } from '#core/base'
import { useConsole, useRequest, useStream, useSystem } from '../../composables'
import PathInput from '../../components/editing/PathInput.vue'
import { Button, Checkbox, Field, Select, TextInput } from '../../ui'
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
const { t, locale } = useI18n()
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
  return error ? t(`attach.errors.${error.key}`, { text: error.text ?? '' }) : null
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
    <Field :label="t('attach.engine')" :hint="engineNote">
      <Select
        v-model="form.engine"
        :disabled="isEngineFixed"
        :options="[
          { value: '', text: t('attach.askPort') },
          ...engines.map(({ id, name }) => ({ value: id, text: name })),
        ]"
      />
    </Field>
    <Field v-if="!engine?.addressOption" :label="t('attach.security')"
      ><Select
        v-model="security"
        :options="securities.map((value) => ({ value, text: t(`attach.securities.${value}`) }))"
    /></Field>
    <Field
      v-if="!engine?.addressOption"
      class="wide"
      :label="t('attach.endpoints')"
      :hint="
        store
          ? t('attach.fromStore', { store })
          : t(engine && !engine.forgetsMembers ? 'attach.endpointsHint' : 'attach.allEndpoints')
      "
      :error="errorOf('endpoints')"
    >
      <TextInput
        v-model="form.endpoints"
        mono
        :placeholder="engine?.defaultSocket ?? `host:${engine?.defaultPort ?? 'port'}`"
      />
    </Field>
    <Field v-if="acceptsField('user')" :label="t('attach.user')" :error="errorOf('user')"
      ><TextInput v-model="form.user" :placeholder="engine?.defaultUser" :maxlength="256"
    /></Field>
    <div v-if="acceptsField('password') && form.isPasswordHeld" class="held">
      <span>{{ t(engine?.tokenVariable ? 'attach.heldToken' : 'attach.held') }}</span
      ><Button size="s" @press="form.isPasswordHeld = false">{{ t('attach.replace') }}</Button>
    </div>
    <Field v-else-if="acceptsField('password')" :label="t(engine?.tokenVariable ? 'attach.token' : 'attach.password')"
      ><TextInput v-model="form.password" type="password" autocomplete="new-password" :maxlength="4096"
    /></Field>
    <Field v-if="engine?.secondPassword" :label="engine.secondPassword[locale === 'zh-CN' ? locale : 'en']">
      <TextInput v-model="form.secondPassword" type="password" autocomplete="new-password" :maxlength="4096" />
    </Field>
    <template v-if="engine?.takesDbAuth">
      <Field class="first" :label="t('attach.dbUser')" :hint="t('attach.dbUserHint')" :error="errorOf('dbUser')">
        <TextInput v-model="form.dbUser" :maxlength="256" />
      </Field>
      <Field :label="t('attach.dbPassword')">
        <TextInput v-model="form.dbPassword" type="password" autocomplete="new-password" :maxlength="4096" />
      </Field>
    </template>
    <Field
      v-for="option of options.filter(({ checked }) => !checked)"
      :key="option.name"
      :label="option.label[locale === 'zh-CN' ? locale : 'en']"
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
        :label="t('attach.ca')"
        :hint="t('attach.caHint')"
        :error="errorOf('ca')"
      />
      <PemField
        v-if="acceptsField('certificate')"
        v-model="form.certificate"
        :label="t('attach.certificate')"
        :hint="t('attach.pemHint')"
        :error="errorOf('certificate')"
      />
      <PemField
        v-if="acceptsField('key')"
        v-model="form.key"
        :label="t('attach.key')"
        :hint="t('attach.pemHint')"
        :error="errorOf('key')"
      />
      <Field
        v-if="acceptsField('serverName') && form.security === 'full'"
        class="wide"
        :label="t('attach.serverName')"
        :hint="t('attach.serverNameHint')"
        ><TextInput v-model="form.serverName" mono :maxlength="253"
      /></Field>
    </template>
    <Field class="first" :label="t('attach.via')" :hint="t('attach.viaHint')">
      <TextInput
        :model-value="form.via"
        mono
        :list="hostsId"
        :placeholder="t('attach.direct')"
        :maxlength="1024"
        @update:model-value="setViaHost"
      />
      <datalist :id="hostsId"><option v-for="name of hosts" :key="name" :value="name" /></datalist>
    </Field>
    <Field v-if="isThroughSsh(form)" :label="t('hosts.form.config')" :hint="t('hosts.form.configHint')"
      ><PathInput v-model="form.sshConfig" :maxlength="1024"
    /></Field>
    <Field v-if="needsKubeconfig(form)" :label="t('attach.kubeconfig')" :hint="t('attach.kubeconfigHint')"
      ><PathInput v-model="form.kubeconfig" :maxlength="4096"
    /></Field>
    <details v-if="takesAddressMap(form)" class="wide" :open="isMapOpen">
      <summary>{{ t('attach.behindNat') }}</summary>
      <Field :label="t('attach.addressMap')" :hint="t('attach.addressMapHint')" :error="errorOf('addressMap')">
        <TextInput v-model="form.addressMap" mono :rows="3" placeholder="db2:5432=localhost:5433" />
      </Field>
    </details>
    <details v-if="switches.length > 0" class="wide" :open="switches.some(({ name }) => name in form.options)">
      <summary>{{ t('attach.advanced') }}</summary>
      <Checkbox
        v-for="{ name, label, checked = '' } of switches"
        :key="name"
        :model-value="form.options[name] === checked"
        :label="label[locale === 'zh-CN' ? locale : 'en']"
        @update:model-value="form.options[name] = $event ? checked : ''"
      />
    </details>
    <p
      v-if="form.isPasswordHeld || form.password !== '' || form.dbPassword !== '' || form.key.includes('-----')"
      class="faint wide"
    >
      {{ t(`attach.secrets.${system.status?.secretStore ?? 'memory-only'}`) }}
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
