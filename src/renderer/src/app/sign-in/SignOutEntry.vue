<script setup lang="ts">
/** The rail entry and palette command of a user who has signed in. */
import { useI18n } from 'vue-i18n'
import { LogOut } from 'lucide-vue-next'
import { signOut } from '../../bridge'
import { useCommands, useSystem, useToasts } from '../../composables'
import RailEntry from '../shell/RailEntry.vue'
import { takeChosenLanguage } from './chosen-language'

const { t } = useI18n()
const toasts = useToasts()
const language = takeChosenLanguage()
if (language) void useSystem().change({ language })
async function leave(): Promise<void> {
  if (await signOut()) return
  toasts.fail(t('signIn.signOutFailed'), { code: 'disconnected', message: t('signIn.problems.unreachable') })
}
useCommands(() => [
  { id: 'sign-out', text: t('signIn.signOut'), group: t('shell.palette.action'), run: () => void leave() },
])
</script>

<template>
  <RailEntry :icon="LogOut" :text="t('signIn.signOut')" @click="leave" />
</template>
