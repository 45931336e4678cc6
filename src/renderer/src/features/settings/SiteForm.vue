<script setup lang="ts">
/** Adds a site, or replaces the token of `site`. */
import { computed, ref } from 'vue'
import { isSiteName, SITE_LIMITS, type Site } from '#contract/sites'
import FormDialog from '../../components/editing/FormDialog.vue'
import { useConsole, useSystem } from '../../composables'
import { useSiteFailure } from '../../composables/sites/useSiteFailure'
import { FailureNotice, Field, TextInput } from '../../ui'
import { tr } from '../../ui/i18n'

const props = defineProps<{ site?: Site }>()
const emit = defineEmits<{ close: [] }>()
const client = useConsole()
const system = useSystem()
const describe = useSiteFailure()
const [name, url, token, via, ca] = [ref(props.site?.name ?? ''), ref(props.site?.url ?? ''), ref(''), ref(''), ref('')]
const tokenHint = computed(() =>
  system.status?.secretStore === 'system'
    ? tr`To get a token, run “quorate token create” on the server. The token’s role determines your access.`
    : tr`There is no secret store, so the token is not saved. Enter it again after a restart.`,
)
const wasSubmitted = ref(false)
const problems = computed(() => ({
  name: isSiteName(name.value.trim())
    ? null
    : tr`Use up to 32 letters (A to Z), digits, dots, dashes or underscores, starting with a letter or digit.`,
  url: url.value.trim() === '' ? tr`This is required.` : null,
  token: token.value.trim() === '' ? tr`This is required.` : null,
}))
const errorOf = (field: keyof typeof problems.value): string | null =>
  wasSubmitted.value ? problems.value[field] : null

function send(signal: AbortSignal) {
  wasSubmitted.value = true
  if (Object.values(problems.value).some(Boolean)) return null
  const options = { signal, timeoutMs: SITE_LIMITS.addTimeoutMs }
  const login = { name: name.value.trim(), token: token.value }
  if (props.site) return client.call('sites.setToken', login, options)
  const route = { ...(via.value.trim() !== '' && { via: via.value }), ...(ca.value.trim() !== '' && { ca: ca.value }) }
  return client.call('sites.add', { ...login, url: url.value, ...route }, options)
}
</script>

<template>
  <FormDialog
    :width-px="600"
    :title="site ? `${tr`Replace token`}: ${site.name}` : tr`Add site`"
    :action="site ? tr`Replace token` : tr`Add site`"
    :send="send"
    @close="emit('close')"
  >
    <div v-if="!site" class="q-columns">
      <Field :label="tr`Site name`" :error="errorOf('name')"><TextInput v-model="name" placeholder="eu-1" /></Field>
      <Field :label="tr`Server URL`" :error="errorOf('url')"
        ><TextInput v-model="url" mono placeholder="https://ops.example:8443/"
      /></Field>
    </div>
    <Field :label="tr`Token`" :hint="tokenHint" :error="errorOf('token')">
      <TextInput v-model="token" type="password" mono />
    </Field>
    <details class="q-fold" v-if="!site">
      <summary>{{ tr`SSH and private CA` }}</summary>
      <Field
        :label="tr`SSH host`"
        :hint="tr`If set, Quorate connects to the URL from this host, and plain http is allowed.`"
        ><TextInput v-model="via" mono
      /></Field>
      <Field :label="tr`CA certificate (PEM)`" :hint="tr`Only needed if a private CA issued the server’s certificate.`"
        ><TextInput v-model="ca" mono :rows="3" placeholder="-----BEGIN CERTIFICATE-----"
      /></Field>
    </details>
    <template #failure="{ failure }"><FailureNotice :words="describe(failure)" /></template>
  </FormDialog>
</template>
