----------------------------- MODULE LeaseWait ------------------------------
(* The arithmetic of waits. Solvers are unreliable with products of variables, so each law is a lemma of its own. *)
EXTENDS LeaseAssumptions

Times(x, y) == x * y

LEMMA TimesGrows == ASSUME NEW x \in Nat, NEW y \in Nat, NEW k \in Nat, x <= y PROVE Times(x, k) <= Times(y, k)
BY DEF Times

LEMMA TimesDistributes == ASSUME NEW x \in Nat, NEW y \in Nat, NEW k \in Nat PROVE Times(x - y, k) = Times(x, k) - Times(y, k)
BY DEF Times

LEMMA Division == \A x, k \in Int : k >= 1 => Times(k, x \div k) <= x /\ Times(k, x \div k) + k >= x + 1
BY DEF Times

\* q is the least number whose k-fold is at least n.
IsLeast(q, n, k) == q \in Nat /\ \A h \in Nat : h >= q <=> Times(h, k) >= n

LEMMA DivideUpIsLeast == ASSUME NEW n \in Nat, NEW k \in Nat, k > 0 PROVE IsLeast(DivideUp(n, k), n, k)
<1>1. PICK q \in Nat : q = DivideUp(n, k) BY DEF DivideUp
<1>2. Times(q, k) >= n /\ Times(q, k) < n + k
  <2>1. PICK x \in Int : x = n + k - 1 OBVIOUS
  <2>2. Times(q, k) = Times(k, q) /\ Times(q, k) \in Nat BY DEF Times
  <2>3. Times(k, q) <= x /\ Times(k, q) + k >= x + 1 BY <1>1, <2>1, Division, k \in Int DEF DivideUp
  <2> QED BY <2>1, <2>2, <2>3
<1>3. ASSUME NEW h \in Nat PROVE h >= q <=> Times(h, k) >= n
  <2>1. Times(h, k) \in Nat /\ Times(q, k) \in Nat /\ Times(h + 1, k) = Times(h, k) + k BY DEF Times
  <2>2. q <= h => Times(q, k) <= Times(h, k) BY TimesGrows
  <2>3. h + 1 <= q => Times(h + 1, k) <= Times(q, k) BY TimesGrows, h + 1 \in Nat
  <2> QED BY <1>2, <2>1, <2>2, <2>3
<1> QED BY <1>1, <1>3 DEF IsLeast

LEMMA DivideUpGrows ==
  ASSUME NEW s \in Nat, NEW t \in Nat, NEW factor \in Nat, NEW k \in Nat, k > 0, s <= t
  PROVE DivideUp(Times(s, factor), k) <= DivideUp(Times(t, factor), k)
<1>1. PICK x, y \in Nat : x = Times(s, factor) /\ y = Times(t, factor) BY DEF Times
<1>2. x <= y BY <1>1, TimesGrows
<1>3. IsLeast(DivideUp(x, k), x, k) /\ IsLeast(DivideUp(y, k), y, k) BY DivideUpIsLeast
<1>4. DivideUp(y, k) \in Nat => Times(DivideUp(y, k), k) \in Nat BY DEF Times
<1> QED BY <1>1, <1>2, <1>3, <1>4 DEF IsLeast

LEMMA Waiting == WaitType /\ WaitGrows /\ WaitOutlasts
<1> Slowest \in Nat /\ Slowest > 0 /\ Drift \in Nat /\ Drift > 0 BY Assumptions DEF Clocks
<1>1. \A t : Wait(t) = WaitFor(t) BY Assumptions DEF Strict, Wait, Mutant
<1>2. /\ \A t \in Nat : WaitFor(t) \in Nat /\ Times(WaitFor(t), Slowest) >= Times(t, Drift)
      /\ \A s, t \in Nat : s <= t => WaitFor(s) <= WaitFor(t)
  BY Assumptions DEF Waits, IsLongEnough, Times
<1>3. \A t : LeastWait(t) = DivideUp(Times(t, Drift), Slowest) BY DEF LeastWait, Times
<1>4. ASSUME NEW t \in Nat
      PROVE LeastWait(t) \in Nat /\ \A h \in Nat : h >= LeastWait(t) <=> Times(h, Slowest) >= Times(t, Drift)
  <2> Times(t, Drift) \in Nat BY DEF Times
  <2> IsLeast(LeastWait(t), Times(t, Drift), Slowest) BY <1>3, DivideUpIsLeast
  <2> QED BY DEF IsLeast
<1>5. ASSUME NEW t \in Nat PROVE t > 0 <=> LeastWait(t) > 0
  <2>1. t = 0 <=> Times(0, Slowest) >= Times(t, Drift) BY DEF Times
  <2>2. LeastWait(t) \in Nat /\ (0 >= LeastWait(t) <=> Times(0, Slowest) >= Times(t, Drift)) BY <1>4
  <2> QED BY <2>1, <2>2
<1>6. ASSUME NEW s \in Nat, NEW t \in Nat, s <= t PROVE LeastWait(s) <= LeastWait(t)
  BY <1>3, <1>6, DivideUpGrows
\* The worst case: the wait runs on the fastest clock, and the lease on the slowest.
<1>7. ASSUME NEW h \in Nat, NEW t \in Nat, h >= LeastWait(t), t > Slowest PROVE h - Drift >= LeastWait(t - Slowest)
  <2>0. Times(h, Slowest) >= Times(t, Drift) /\ Times(t, Drift) >= Times(Slowest, Drift) BY <1>4, <1>7, TimesGrows
  <2>1. /\ Times(Slowest, Drift) = Times(Drift, Slowest) /\ Times(h + 1, Slowest) = Times(h, Slowest) + Slowest
        /\ Times(h, Slowest) \in Nat /\ Times(t, Drift) \in Nat /\ Times(Slowest, Drift) \in Nat
    BY DEF Times
  <2>2. h >= Drift
    <3>1. h + 1 <= Drift => Times(h + 1, Slowest) <= Times(Drift, Slowest) BY TimesGrows, h + 1 \in Nat
    <3>2. ~ (Times(h + 1, Slowest) <= Times(Drift, Slowest)) BY <2>0, <2>1
    <3> QED BY <3>1, <3>2
  <2>3. Times(h - Drift, Slowest) >= Times(t - Slowest, Drift)
    <3>1. /\ Times(h - Drift, Slowest) = Times(h, Slowest) - Times(Drift, Slowest)
          /\ Times(t - Slowest, Drift) = Times(t, Drift) - Times(Slowest, Drift)
      BY TimesDistributes
    <3>2. Times(h, Slowest) - Times(Drift, Slowest) >= Times(t, Drift) - Times(Slowest, Drift) BY <2>0, <2>1
    <3> QED BY <3>1, <3>2
  <2>4. h - Drift \in Nat /\ t - Slowest \in Nat BY <1>7, <2>2
  <2> QED BY <1>4, <2>3, <2>4
<1>8. ASSUME NEW h \in Nat, NEW t \in Nat, NEW r \in Slowest .. Drift, NEW s \in Slowest .. Drift, h >= LeastWait(t)
      PROVE Remaining(h, r) >= LeastWait(Remaining(t, s))
  <2>1. LeastWait(0) = 0 BY <1>4, <1>5
  <2>2. CASE t > s
    <3>1. t - s \in Nat /\ t - Slowest \in Nat /\ t - s <= t - Slowest /\ t > Slowest BY <2>2
    <3>2. LeastWait(t - s) \in Nat /\ LeastWait(t - Slowest) \in Nat BY <1>4, <3>1
    <3>3. LeastWait(t - s) <= LeastWait(t - Slowest) /\ h - Drift >= LeastWait(t - Slowest) BY <1>6, <1>7, <1>8, <3>1
    <3> QED BY <2>2, <3>2, <3>3 DEF Remaining
  <2> QED BY <2>1, <2>2 DEF Remaining
<1>9. WaitType BY <1>1, <1>2, <1>4, <1>5 DEF WaitType
<1>10. WaitGrows BY <1>1, <1>2, <1>6 DEF WaitGrows
<1> QED BY <1>8, <1>9, <1>10 DEF WaitOutlasts

-----------------------------------------------------------------------------

\* `waitMs` of src/monitor/lease/rule.ts, if a millisecond has `ms` units and Drift / Slowest = (1 + drift) / (1 - drift).
CodeWait(length, ms) == (DivideUp(length * Drift, ms * Slowest) + 1) * ms

THEOREM CodeWaitIsLongEnough == ASSUME Clocks, NEW ms \in Nat, ms > 0 PROVE IsLongEnough(LAMBDA t : CodeWait(t, ms))
<1> Slowest \in Nat /\ Slowest > 0 /\ Drift \in Nat BY DEF Clocks
<1> DEFINE k == Times(ms, Slowest)
           Whole(t) == DivideUp(Times(t, Drift), k)
<1>1. k \in Nat /\ k > 0 BY DEF Times
<1>2. \A t : CodeWait(t, ms) = Times(Whole(t) + 1, ms) BY DEF CodeWait, Times
<1>3. ASSUME NEW t \in Nat PROVE IsLeast(Whole(t), Times(t, Drift), k)
  <2> Times(t, Drift) \in Nat BY DEF Times
  <2> QED BY <1>1, DivideUpIsLeast
<1>4. ASSUME NEW t \in Nat PROVE CodeWait(t, ms) \in Nat /\ Times(CodeWait(t, ms), Slowest) >= Times(t, Drift)
  <2>0. IsLeast(Whole(t), Times(t, Drift), k) BY <1>3
  <2>1. Whole(t) + 1 \in Nat BY <2>0 DEF IsLeast
  <2>2. Times(Whole(t) + 1, k) >= Times(t, Drift) BY <2>0, <2>1 DEF IsLeast
  <2>3. \A x \in Nat : Times(x, ms) \in Nat /\ Times(Times(x, ms), Slowest) = Times(x, k) BY DEF Times
  <2> QED BY <1>2, <2>1, <2>2, <2>3
<1>5. ASSUME NEW s \in Nat, NEW t \in Nat, s <= t PROVE CodeWait(s, ms) <= CodeWait(t, ms)
  <2>1. Whole(s) <= Whole(t) BY <1>1, <1>5, DivideUpGrows
  <2>2. Whole(s) + 1 \in Nat /\ Whole(t) + 1 \in Nat /\ Whole(s) + 1 <= Whole(t) + 1 BY <1>3, <2>1 DEF IsLeast
  <2> QED BY <1>2, <2>2, TimesGrows
<1> QED BY <1>4, <1>5 DEF IsLongEnough, Times
=============================================================================
