<script setup lang="ts">
/** Replaces the whole window until the user has signed in. The route stays in the address, so a link survives it. */
import { onMounted, ref, useTemplateRef, watchEffect } from 'vue'
import type { Language } from '#core/base'
import { signIn, singleSignOnLink, takeSignInProblem, type SignInProblem } from '../../bridge'
import { useTheme } from '../../composables'
import { LANGUAGE_LABELS } from '../../composables/labels/languages'
import { Button, Field, Notice, Segmented, TextInput } from '../../ui'
import { labelIn, locale, tr } from '../../ui/i18n'
import { loadAppearance, saveAppearance } from '../appearance'
import { setLanguage } from '../i18n'
import { keepChosenLanguage, LANGUAGES } from './chosen-language'
import { SIGN_IN_PROBLEM_LABELS } from './labels'

defineProps<{ singleSignOnUrl: string | null; isShared: boolean }>()
const notice = ref(takeSignInProblem())
const error = ref<SignInProblem | 'empty' | null>(null)
const token = ref('')
const isBusy = ref(false)
const form = useTemplateRef<HTMLFormElement>('form')
const input = useTemplateRef<InstanceType<typeof TextInput>>('input')
useTheme(() => loadAppearance().theme)
watchEffect(() => (document.title = tr`Sign in to Quorate`))
onMounted(() => form.value?.querySelector<HTMLElement>('button, input')?.focus())

async function submit(): Promise<void> {
  if (isBusy.value) return
  isBusy.value = true
  notice.value = error.value = null
  error.value = token.value.trim() === '' ? 'empty' : await signIn(token.value)
  if (error.value === null) return location.reload()
  isBusy.value = false
  input.value?.focus()
}
const leaveFor = (url: string): void => location.assign(singleSignOnLink(url))
function chooseLanguage(language: Language): void {
  saveAppearance({ ...loadAppearance(), language })
  keepChosenLanguage(language)
  void setLanguage(language)
}
</script>

<template>
  <main class="sign-in">
    <form ref="form" class="card" @submit.prevent="submit">
      <h1>{{ tr`Sign in to Quorate` }}</h1>
      <Notice v-if="notice" :severity="notice === 'ended' ? 'info' : 'critical'">{{
        labelIn(SIGN_IN_PROBLEM_LABELS, notice)
      }}</Notice>
      <template v-if="singleSignOnUrl">
        <Button variant="primary" size="l" @press="leaveFor(singleSignOnUrl)">{{ tr`Use single sign-on` }}</Button>
        <p class="or">{{ tr`or` }}</p>
      </template>
      <Field
        :label="tr`Token`"
        :hint="
          isShared
            ? tr`Ask an administrator to create a token with “quorate token create”.`
            : tr`Create a token with “quorate token create”, or open the URL that “quorate serve” printed at its last start.`
        "
        :error="error && labelIn(SIGN_IN_PROBLEM_LABELS, error)"
      >
        <TextInput ref="input" v-model="token" type="password" autocomplete="current-password" mono />
      </Field>
      <Button type="submit" size="l" :variant="singleSignOnUrl ? 'default' : 'primary'" :busy="isBusy">{{
        tr`Sign in`
      }}</Button>
    </form>
    <Segmented
      :model-value="locale"
      :label="tr`Language`"
      :options="LANGUAGES.map((value) => ({ value, text: labelIn(LANGUAGE_LABELS, value) }))"
      @update:model-value="chooseLanguage"
    />
  </main>
</template>

<style scoped>
.sign-in {
  display: grid;
  place-content: safe center;
  justify-items: center;
  gap: var(--space-4);
  height: 100%;
  overflow: auto;
  background: var(--surface-0);
}
.card {
  display: grid;
  gap: var(--space-4);
  width: min(420px, 100vw - 2 * var(--space-4));
  padding: var(--space-6);
  border: 1px solid var(--line);
  border-radius: var(--radius-l);
  background: var(--surface-1);
}
h1 {
  font-size: var(--figure-m);
  font-weight: var(--weight-strong);
}
.or {
  color: var(--text-2);
  text-align: center;
}
</style>
