;;; Checks the guide's lines for Emacs, with eglot and `janusc lsp'.  -*- lexical-binding: t -*-

(require 'cl-lib)
(require 'flymake)
(require 'xref)

(defun pause ()
  "Do what the command loop does when the user pauses, which makes eglot send the changes."
  (run-hooks 'post-command-hook)
  (mapc #'timer-event-handler (copy-sequence timer-idle-list)))

(defun wait-until (what condition)
  (with-timeout (120 (error "Waited in vain for %s; the errors are %S" what (errors)))
    (while (not (funcall condition))
      (pause)
      (accept-process-output nil 0.05))))

(defun expect (wanted got)
  (unless (equal wanted got)
    (error "%S instead of %S" got wanted)))

(defun errors ()
  "Return the pieces of text that are underlined."
  (mapcar (lambda (one)
            (buffer-substring-no-properties (flymake-diagnostic-beg one)
                                            (flymake-diagnostic-end one)))
          (flymake-diagnostics)))

(defun wait-for-errors (&rest texts)
  ;; Flymake would wait until the buffer is displayed, which never happens in batch mode.
  (wait-until texts (lambda () (flymake-start) (equal texts (errors)))))

(defun go-after (text)
  (goto-char (point-min))
  (search-forward text))

(defun this-line ()
  (string-trim (thing-at-point 'line t)))

(defun visit (file)
  (find-file file)
  (wait-until "the server" (lambda () (bound-and-true-p eglot--managed-mode))))

(defun check-quick-fix ()
  ;; The emoji has a different length in each encoding of positions.
  (wait-for-errors "totl_due")
  (go-after "totl_due")
  (cl-letf (((symbol-function 'completing-read)
             (lambda (_prompt actions &rest _) (car (all-completions "" actions)))))
    (call-interactively #'eglot-code-actions))
  (expect "println(\"é😀\", total_due)" (this-line))
  (wait-for-errors))

(defun check-completion ()
  (go-after "total_due)")
  (insert "\n    println(2*total_d")
  (completion-at-point)
  (insert ", rates.fe")
  (completion-at-point)
  (insert "(1))")
  (expect "println(2*total_due, rates.fee(1))" (this-line))
  (wait-for-errors))

(defun check-signature-help ()
  ;; This signature has a character outside ASCII.
  (go-after "println(")
  (let (shown)
    (eglot-signature-eldoc-function (lambda (text &rest _) (setq shown text)))
    (wait-until "the signature" (lambda () shown))
    (expect 'eldoc-highlight-function-argument
            (get-text-property (string-search "…" shown) 'face shown))))

(defun check-comments ()
  (go-after "let total")
  (comment-line 1)
  (go-after "let total")
  (expect "// let total_due = rates.fee(50)" (this-line))
  (font-lock-ensure)
  (expect 'font-lock-comment-face (get-text-property (point) 'face))
  (comment-line 1)
  (go-after "let total")
  (expect "let total_due = rates.fee(50)" (this-line)))

(defun check-definition-and-rename ()
  (pause)
  (go-after "rates.f")
  (save-current-buffer
    (call-interactively #'xref-find-definitions)
    (expect "rates.jan" (file-name-nondirectory buffer-file-name))
    (expect t (looking-at "fee(amount")))
  (go-after "rates.f")
  (cl-letf (((symbol-function 'y-or-n-p) #'always))
    (eglot-rename "charge"))
  (expect "let total_due = rates.charge(50)" (this-line))
  ;; The other file has CRLF on the disk, and its new text is not saved yet.
  (with-current-buffer "rates.jan"
    (go-after "func")
    (expect "func charge(amount: i64) -> i64 do" (this-line))
    (wait-until "the server" (lambda () eglot--managed-mode)))
  (go-after "total_due)")
  (insert "\n    println(rates.charge(missing))")
  (wait-for-errors "missing")
  (delete-region (1- (line-beginning-position)) (point))
  (wait-for-errors)
  (with-current-buffer "rates.jan" (save-buffer)))

(defun check-formatting ()
  (let ((formatted (buffer-string)))
    (go-after "let total_due")
    (insert "   ")
    (delete-region (line-beginning-position) (progn (back-to-indentation) (point)))
    (pause)
    (eglot-format-buffer)
    (expect (string-replace "2*total" "2 * total" formatted) (buffer-string))))

(defun check-save-as ()
  (save-buffer)
  (write-file "copy.jan")
  (insert " ")
  (pause)
  ;; Eglot 1.9 has just changed a file that it never opened, and opens it only after a revert.
  (when (< emacs-major-version 29)
    (revert-buffer t t))
  (wait-until "the server" (lambda () eglot--managed-mode))
  (go-after "total_due)")
  (insert "\n    println(absent)")
  (wait-for-errors "absent"))

(defun check-symbolic-link ()
  (write-region "println(unknown)\n" nil "script.jan")
  (visit "../link/script.jan")
  (wait-for-errors "unknown"))

(write-region "import rates

func main() do
    let total_due = rates.fee(50)
    println(\"é😀\", totl_due)
end
" nil "main.jan")
(write-region "// The fees.\r\n\r\nfunc fee(amount: i64) -> i64 do\r\n    amount / 10\r\nend\r\n"
              nil "rates.jan")

(setq last-nonmenu-event ?x) ; Otherwise eglot would show menus for the mouse.
(visit "main.jan")
(check-quick-fix)
(check-completion)
(check-signature-help)
(check-comments)
(check-definition-and-rename)
(check-formatting)
(check-save-as)
(eglot-shutdown (eglot-current-server) nil 120)
(check-symbolic-link)
(eglot-shutdown (eglot-current-server) nil 120)
