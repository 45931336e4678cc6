<script setup lang="ts">
/** Shows the prompts of SSH connections one dialog at a time, on top of the current page. */
import { computed } from 'vue'
import { useHosts } from '../../composables'
import { Button, Dialog } from '../../ui'
import { tr } from '../../ui/i18n'
import SshCommandsDialog from './SshCommandsDialog.vue'
import HostKeyDialog from './HostKeyDialog.vue'
import HostKeysDialog from './HostKeysDialog.vue'
import SecretDialog from './SecretDialog.vue'

const hosts = useHosts()
const question = computed(() => hosts.questions[0] ?? null)
const more = computed(() => hosts.questions.length - 1)
const answer = (text: string | null, keep = false): void => {
  if (question.value) hosts.answer(question.value.id, text, keep)
}
const newKeys = computed(() => hosts.questions.filter((each) => each.kind === 'new-key'))
function answerAll(isTrusted: boolean): void {
  for (const { id, fingerprint } of newKeys.value) hosts.answer(id, isTrusted ? fingerprint : null)
}
</script>

<template>
  <!-- A key that arrives later makes a new dialog, so that a click cannot trust it unseen. -->
  <HostKeysDialog
    v-if="hosts.groupsKeys && question?.kind === 'new-key' && newKeys.length > 1"
    :key="newKeys.map(({ id }) => id).join()"
    :questions="newKeys"
    @answer="answerAll"
    @separate="hosts.groupsKeys = false"
  />
  <HostKeyDialog
    v-else-if="question?.kind === 'new-key'"
    :key="question.id"
    :question="question"
    :more="more"
    @answer="answer"
  />
  <SshCommandsDialog
    v-else-if="question?.kind === 'commands'"
    :key="question.id"
    :question="question"
    :more="more"
    @answer="answer"
  />
  <Dialog
    v-else-if="question?.kind === 'touch'"
    :key="question.id"
    :open="true"
    stays
    :width-px="440"
    :title="tr`Touch your security key`"
    :description="tr`${question.host} is waiting for your security key.`"
    @update:open="answer(null)"
  >
    <p class="key">{{ question.text }}</p>
    <template #foot><Button @press="answer(null)">{{ tr`Hide` }}</Button></template>
  </Dialog>
  <SecretDialog v-else-if="question" :key="question.id" :question="question" :more="more" @answer="answer" />
</template>

<style scoped>
.key {
  color: var(--text-2);
  font-size: var(--text-s);
  overflow-wrap: anywhere;
}
</style>
