<script setup lang="ts">
/** Prompts for a password, a passphrase or the response to a server's challenge. */
import { computed, ref } from 'vue'
import type { HostPrompt } from '#contract/hosts'
import PassphraseButton from '../../components/secrets/PassphraseButton.vue'
import { useSystem } from '../../composables'
import { Button, Checkbox, Dialog, Field, Notice, TextInput } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import { HOST_SECRET_HINTS, HOST_SECRET_LABELS, HOST_SECRET_WRONG_LABELS, hostSecretTitles } from './labels'

const props = defineProps<{ question: Extract<HostPrompt, { isRepeated: boolean }>; more: number }>()
const emit = defineEmits<{ answer: [text: string | null, keep?: boolean] }>()
const SECRET_CHARACTERS_MAX = 4_096
const secret = ref('')
const shouldSave = ref(false)
const { kind, host, text, isVisible, isRepeated } = props.question
const system = useSystem()
/** Responses to a server's challenge differ each time, so they are never saved. */
const canSave = computed(() => kind !== 'answer' && system.status?.secretStore === 'system')
const submit = (): void => emit('answer', secret.value, shouldSave.value)
</script>

<template>
  <Dialog
    :open="true"
    stays
    :width-px="440"
    :title="labelIn(hostSecretTitles(host), kind)"
    @update:open="emit('answer', null)"
  >
    <div class="q-stack">
      <p class="about" :class="kind">{{ text }}</p>
      <Notice v-if="question.isLocked">
        {{
          tr`Saved passwords are locked. Clusters and receivers that need a password will not work until you unlock the passwords.`
        }}
        <template #actions><PassphraseButton /></template>
      </Notice>
      <Field
        :label="labelIn(HOST_SECRET_LABELS, kind)"
        :hint="shouldSave ? tr`Stored until the host rejects it.` : labelIn(HOST_SECRET_HINTS, kind)"
        :error="isRepeated ? labelIn(HOST_SECRET_WRONG_LABELS, kind) : null"
      >
        <TextInput
          v-model="secret"
          :type="isVisible ? 'text' : 'password'"
          autocomplete="off"
          :maxlength="SECRET_CHARACTERS_MAX"
          @enter="submit"
        />
      </Field>
      <Checkbox v-if="canSave" v-model="shouldSave" :label="tr`Save it encrypted`" />
    </div>
    <template #foot>
      <span v-if="more > 0" class="more">{{
        more === 1 ? tr`1 more prompt is waiting` : tr`${more} more prompts are waiting`
      }}</span>
      <Button @press="emit('answer', null)">{{ tr`Do not log in` }}</Button>
      <Button variant="primary" @press="submit">{{ tr`Log in` }}</Button>
    </template>
  </Dialog>
</template>

<style scoped>
.about {
  max-height: 30vh;
  overflow: auto;
  color: var(--text-2);
  white-space: pre-line;
  overflow-wrap: anywhere;
}
/* The server's prompt, verbatim. */
.about.answer {
  padding: var(--space-2) var(--space-3);
  border-left: 3px solid var(--line-strong);
  background: var(--surface-1);
}
.more {
  margin-right: auto;
  align-self: center;
  color: var(--text-3);
  font-size: var(--text-s);
}
</style>
