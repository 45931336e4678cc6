<script setup lang="ts">
/** The rail entry and palette command of a user who has signed in. */
import { LogOut } from 'lucide-vue-next'
import { signOut } from '../../bridge'
import { useCommands, useSystem, useToasts } from '../../composables'
import { tr } from '../../ui/i18n'
import RailEntry from '../shell/RailEntry.vue'
import { takeChosenLanguage } from './chosen-language'

const toasts = useToasts()
const language = takeChosenLanguage()
if (language) void useSystem().change({ language })
async function leave(): Promise<void> {
  if (await signOut()) return
  toasts.fail(tr`Could not sign out`, { code: 'disconnected', message: tr`The server is unreachable. Try again.` })
}
useCommands(() => [{ id: 'sign-out', text: tr`Sign out`, group: tr.context('shell')`Action`, run: () => void leave() }])
</script>

<template>
  <RailEntry :icon="LogOut" :text="tr`Sign out`" @click="leave" />
</template>
