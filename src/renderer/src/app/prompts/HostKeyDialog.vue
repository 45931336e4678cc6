<script setup lang="ts">
/** Prompts the user to verify the key of an unknown host. */
import { computed, ref } from 'vue'
import { ChevronRight, CircleCheck, CircleX } from 'lucide-vue-next'
import type { HostPrompt } from '#contract/hosts'
import { Button, CopyButton, Dialog, Field, TextInput } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import { compareFingerprint, fingerprintGroups, hostKeyFileOf } from './fingerprint'
import { useClickGuard } from './click-guard'
import { NEW_KEY_COMPARED_LABELS } from './labels'

const props = defineProps<{ question: Extract<HostPrompt, { kind: 'new-key' }>; more: number }>()
const emit = defineEmits<{ answer: [text: string | null] }>()
const PASTED_CHARACTERS_MAX = 400
const isArmed = useClickGuard()
const pasted = ref('')
const comparison = computed(() => compareFingerprint(pasted.value, props.question.fingerprint))
const mayTrust = computed(() => isArmed.value && (comparison.value === 'none' || comparison.value === 'same'))
</script>

<template>
  <Dialog
    :open="true"
    stays
    :width-px="620"
    :title="tr`Is this really ${question.host}?`"
    :description="
      tr`This computer has not connected to ${question.host} before. Verify its fingerprint against one obtained another way: from the host’s own screen, your provider’s console, or its administrator.`
    "
    @update:open="emit('answer', null)"
  >
    <div class="parts">
      <div class="key">
        <p class="type">{{ tr`${question.type}, SHA256 fingerprint` }}</p>
        <CopyButton :text="question.fingerprint" />
        <!-- The gaps are CSS spacing, so that the copied fingerprint contains no spaces. -->
        <p class="fingerprint" :aria-label="question.fingerprint">
          <span v-for="(group, at) in fingerprintGroups(question.fingerprint)" :key="at">{{ group }}</span>
        </p>
      </div>
      <Field
        :label="tr`Expected fingerprint`"
        :hint="comparison === 'none' ? tr`If you have the expected fingerprint, paste it to compare.` : undefined"
      >
        <TextInput v-model="pasted" mono :maxlength="PASTED_CHARACTERS_MAX" />
      </Field>
      <p v-if="comparison !== 'none'" class="comparison" :class="comparison" role="status">
        <component
          :is="comparison === 'same' ? CircleCheck : CircleX"
          v-if="comparison !== 'part'"
          :size="14"
          aria-hidden="true"
        />{{ labelIn(NEW_KEY_COMPARED_LABELS, comparison) }}
      </p>
      <dl>
        <dt>{{ tr`Host` }}</dt>
        <dd>{{ tr`${question.address}, port ${question.port}, as user ${question.user}` }}</dd>
        <template v-if="question.via.length">
          <dt>{{ tr`Route` }}</dt>
          <dd class="way">
            <template v-for="jump of question.via" :key="jump"
              >{{ jump }}<ChevronRight :size="12" aria-hidden="true" /></template
            ><b>{{ question.host }}</b>
          </dd>
        </template>
        <dt>{{ tr`To check on the host` }}</dt>
        <dd class="mono">ssh-keygen -lf {{ hostKeyFileOf(question.type) }}</dd>
        <dt>{{ tr`Saved to` }}</dt>
        <dd class="mono">{{ question.file }}</dd>
      </dl>
    </div>
    <template #foot>
      <span v-if="more > 0" class="more">{{
        more === 1 ? tr`1 more prompt is waiting` : tr`${more} more prompts are waiting`
      }}</span>
      <Button data-first class="refuse" @press="emit('answer', null)">{{ tr`Do not connect` }}</Button>
      <Button variant="primary" :disabled="!mayTrust" @press="emit('answer', question.fingerprint)">{{
        tr`Trust this key and connect`
      }}</Button>
    </template>
  </Dialog>
</template>

<style scoped>
.parts {
  display: grid;
  gap: var(--space-3);
}
.key {
  display: grid;
  grid-template-columns: minmax(0, 1fr) auto;
  align-items: center;
  gap: var(--space-2);
  padding: var(--space-3);
  border: 1px solid var(--line-strong);
  border-radius: var(--radius-m);
  background: var(--surface-1);
}
.type {
  color: var(--text-2);
  font-size: var(--text-s);
}
.fingerprint {
  grid-column: 1 / -1;
  font-family: var(--font-mono);
  font-size: var(--figure-m);
  font-weight: var(--weight-strong);
  user-select: all;
}
.fingerprint span {
  display: inline-block;
  margin-right: 0.55ch;
}
.comparison {
  display: flex;
  align-items: center;
  gap: 6px;
  margin-top: calc(-1 * var(--space-1));
  color: var(--state-lost);
  font-weight: var(--weight-medium);
}
.comparison.same {
  color: var(--state-ok);
}
.comparison.part {
  color: var(--text-2);
  font-weight: inherit;
}
dl {
  display: grid;
  grid-template-columns: auto minmax(0, 1fr);
  gap: 6px var(--space-4);
  padding-top: var(--space-3);
  border-top: 1px solid var(--line);
}
dt {
  color: var(--text-3);
}
dd {
  overflow-wrap: anywhere;
}
.way {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 4px;
}
/* Focus is set programmatically, so the browser would not show the focus ring. */
.refuse:focus {
  outline: 2px solid var(--focus);
  outline-offset: 1px;
}
.more {
  margin-right: auto;
  align-self: center;
  color: var(--text-3);
  font-size: var(--text-s);
}
</style>
