export type PreVoteAction = 'Admit' | 'Reopen' | 'Withdraw'
export const PREVOTE_TRANSITIONS = {
  admitted: { Reopen: ['open'], Withdraw: ['withdrawn'] },
  open: { Admit: ['admitted'], Withdraw: ['withdrawn'] },
  withdrawn: { Admit: ['admitted'], Reopen: ['open'] },
} as const
