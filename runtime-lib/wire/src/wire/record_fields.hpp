#pragma once
// Macros with which a record lists its fields once. docs/internals/formats.md has the rules for
// changing such a list.

#include <boost/core/nvp.hpp>
#include <boost/preprocessor/arithmetic/inc.hpp>
#include <boost/preprocessor/seq/for_each.hpp>
#include <boost/preprocessor/seq/for_each_i.hpp>
#include <boost/preprocessor/stringize.hpp>
#include <boost/preprocessor/variadic/to_seq.hpp>

#define JANUS_FIELD(r, archive, name) archive& BOOST_NVP(name);

/// Defines `serialize` for the listed fields. They are encoded under their names, so renaming one
/// changes the format.
#define JANUS_FIELDS(...)                                                                  \
    template <class Archive> void serialize(Archive& archive, unsigned)                    \
    {                                                                                      \
        BOOST_PP_SEQ_FOR_EACH(JANUS_FIELD, archive, BOOST_PP_VARIADIC_TO_SEQ(__VA_ARGS__)) \
    }

#define JANUS_NUMBERED_FIELD(r, archive, index, name)     \
    archive& stored_field(BOOST_PP_STRINGIZE(name), name, \
                                             "#" BOOST_PP_STRINGIZE(BOOST_PP_INC(index)));
#define JANUS_EACH_NUMBERED_FIELD(...) \
    BOOST_PP_SEQ_FOR_EACH_I(JANUS_NUMBERED_FIELD, archive, BOOST_PP_VARIADIC_TO_SEQ(__VA_ARGS__))

/// Works like JANUS_FIELDS, but encodes the fields under their positions, which is shorter. A new
/// field must come last, and no field may leave the list.
#define JANUS_NUMBERED_FIELDS(...)                                      \
    template <class Archive> void serialize(Archive& archive, unsigned) \
    {                                                                   \
        JANUS_EACH_NUMBERED_FIELD(__VA_ARGS__)                          \
    }

/// Works like JANUS_NUMBERED_FIELDS for a record whose member `newer` keeps the unknown fields.
#define JANUS_NUMBERED_FIELDS_AND_NEWER(...)                            \
    template <class Archive> void serialize(Archive& archive, unsigned) \
    {                                                                   \
        JANUS_EACH_NUMBERED_FIELD(__VA_ARGS__)                          \
        newer.serialize_with(archive);                                  \
    }
