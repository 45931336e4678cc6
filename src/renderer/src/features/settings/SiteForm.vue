<script setup lang="ts">
/** Adds a site, or replaces the token of `site`. */
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { isSiteName, SITE_LIMITS, type Site } from '#contract/sites'
import { useConsole, useRequest, useSystem } from '../../composables'
import { useSiteFailure } from '../../composables/sites/useSiteFailure'
import { Button, FailureNotice, Field, TextInput } from '../../ui'

const props = defineProps<{ site?: Site }>()
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const [client, system, describe] = [useConsole(), useSystem(), useSiteFailure()]
const [name, url, token, via, ca] = [ref(props.site?.name ?? ''), ref(props.site?.url ?? ''), ref(''), ref(''), ref('')]
const tokenHint = computed(() => t(system.status?.secretStore === 'system' ? 'sites.tokenHint' : 'sites.tokenUnsealed'))
const wasSubmitted = ref(false)
const problems = computed(() => ({
  name: isSiteName(name.value.trim()) ? null : t('sites.nameRule'),
  url: url.value.trim() === '' ? t('sites.required') : null,
  token: token.value.trim() === '' ? t('sites.required') : null,
}))
const errorOf = (field: keyof typeof problems.value): string | null =>
  wasSubmitted.value ? problems.value[field] : null

const { run, busy, failure } = useRequest((signal) => {
  const options = { signal, timeoutMs: SITE_LIMITS.addTimeoutMs }
  const login = { name: name.value.trim(), token: token.value }
  if (props.site) return client.call('sites.setToken', login, options)
  const route = { ...(via.value.trim() !== '' && { via: via.value }), ...(ca.value.trim() !== '' && { ca: ca.value }) }
  return client.call('sites.add', { ...login, url: url.value, ...route }, options)
})
async function submit(): Promise<void> {
  wasSubmitted.value = true
  if (busy.value || Object.values(problems.value).some(Boolean) || !(await run())?.ok) return
  emit('close')
}
</script>

<template>
  <form @submit.prevent="submit">
    <div v-if="!site" class="line">
      <Field :label="t('sites.name')" :error="errorOf('name')"><TextInput v-model="name" placeholder="eu-1" /></Field>
      <Field :label="t('sites.url')" :error="errorOf('url')"
        ><TextInput v-model="url" mono placeholder="https://ops.example:8443/"
      /></Field>
    </div>
    <Field :label="t('sites.token')" :hint="tokenHint" :error="errorOf('token')">
      <TextInput v-model="token" type="password" mono />
    </Field>
    <details v-if="!site">
      <summary>{{ t('sites.more') }}</summary>
      <Field :label="t('sites.via')" :hint="t('sites.viaHint')"><TextInput v-model="via" mono /></Field>
      <Field :label="t('sites.ca')" :hint="t('sites.caHint')"
        ><TextInput v-model="ca" mono :rows="3" placeholder="-----BEGIN CERTIFICATE-----"
      /></Field>
    </details>
    <FailureNotice v-if="failure" :words="describe(failure)" />
    <div class="buttons">
      <Button variant="primary" type="submit" :busy="busy">{{ t(site ? 'sites.replaceToken' : 'sites.add') }}</Button>
      <Button variant="quiet" @press="emit('close')">{{ t('sites.cancel') }}</Button>
    </div>
  </form>
</template>

<style scoped>
form {
  display: flex;
  flex-direction: column;
  gap: var(--space-3);
}
.line {
  display: grid;
  grid-template-columns: minmax(0, 1fr) minmax(0, 2fr);
  align-items: start;
  gap: var(--space-2);
}
summary {
  cursor: pointer;
  color: var(--text-2);
}
details > :not(summary) {
  margin-top: var(--space-3);
}
.buttons {
  display: flex;
  gap: var(--space-2);
}
</style>
